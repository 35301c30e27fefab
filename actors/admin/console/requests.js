// HTTP requests and polling. The console talks only to the node that served it.

/** A request got no response, or an error response. The message is shown to the user. */
class request_error extends Error {}
/** The node responded with an error status. */
class response_error extends request_error {}

function error_message_of(text) {
  try {
    return JSON.parse(text).message ?? text;
  } catch {
    return text;
  }
}

async function fetch_json(path, timeout_ms = 5000) {
  let response = null;
  let text = "";
  try {
    response = await fetch(path, {signal: AbortSignal.timeout(timeout_ms), cache: "no-store"});
    text = await response.text();
  } catch {
    throw new request_error("This node doesn't answer.");
  }
  if (!response.ok)
    throw new response_error(
      error_message_of(text).trim().slice(0, 500) || `This node answers with status ${response.status}.`);
  return JSON.parse(text);
}

/** Returns `read(body)`, or the error's message if the request fails. */
async function fetch_as_text(path, timeout_ms, read) {
  try {
    return read(await fetch_json(path, timeout_ms));
  } catch (error) {
    if (error instanceof request_error)
      return error.message;
    throw error;
  }
}

/** Returns `{body}`, or `{problem}` if the request fails. */
async function try_fetch_json(path, timeout_ms) {
  const outcome = await fetch_as_text(path, timeout_ms, body => ({body}));
  return typeof outcome === "string" ? {problem: capitalized(outcome)} : outcome;
}

function group_path(group) {
  return `/v1/groups/${encodeURIComponent(group)}`;
}

/**
 * Calls `action` once per period while the page is visible, never concurrently. Returns a function that triggers a call
 * at once, or as soon as the running one has finished.
 */
function poll(period_ms, action) {
  let is_busy = false;
  let is_rerun_requested = false;
  const run = async () => {
    if (is_busy || document.hidden)
      return;
    is_busy = true;
    try {
      do {
        is_rerun_requested = false;
        await action();
      } while (is_rerun_requested);
    } catch (error) {
      if (!(error instanceof request_error))
        throw error; // A bug in the console belongs in the browser's log.
    } finally {
      is_busy = false;
    }
  };
  setInterval(run, period_ms);
  document.addEventListener("visibilitychange", run);
  const run_soon = () => {
    is_rerun_requested = true;
    run();
  };
  addEventListener("hashchange", run_soon);
  queueMicrotask(run); // After the caller's constructor has finished.
  return run_soon;
}
