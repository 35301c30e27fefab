// Requests to this node, and to no other.

/** There is no answer, or not the one that was asked for. The message is for people. */
class unanswered extends Error {}
/** The node has answered: with an error. */
class refusal extends unanswered {}

function words_of(text) {
  try {
    return JSON.parse(text).message ?? text;
  } catch {
    return text;
  }
}

async function ask(path, limit_ms = 5000) {
  let answer = null;
  let text = "";
  try {
    answer = await fetch(path, {signal: AbortSignal.timeout(limit_ms), cache: "no-store"});
    text = await answer.text();
  } catch {
    throw new unanswered("This node doesn't answer.");
  }
  if (!answer.ok)
    throw new refusal(words_of(text).trim().slice(0, 500) || `This node answers with status ${answer.status}.`);
  return JSON.parse(text);
}

/** The answer as `read` words it, or why there is none. */
async function told_by(path, limit_ms, read) {
  try {
    return read(await ask(path, limit_ms));
  } catch (error) {
    if (error instanceof unanswered)
      return error.message;
    throw error;
  }
}

/** `{body}` or, if there is no usable answer, `{problem}`. */
async function try_to_ask(path, limit_ms) {
  const outcome = await told_by(path, limit_ms, body => ({body}));
  return typeof outcome === "string" ? {problem: capitalized(outcome)} : outcome;
}

function path_of(group) {
  return `/v1/groups/${encodeURIComponent(group)}`;
}

/**
 * Acts once a period, one at a time, and only while somebody looks. Returns a function that acts at once, or as soon
 * as the running action has ended.
 */
function repeat(period_ms, act) {
  let is_busy = false;
  let is_wanted_again = false;
  const run = async () => {
    if (is_busy || document.hidden)
      return;
    is_busy = true;
    try {
      do {
        is_wanted_again = false;
        await act();
      } while (is_wanted_again);
    } catch (error) {
      if (!(error instanceof unanswered))
        throw error; // An error of this page belongs in the browser's log.
    } finally {
      is_busy = false;
    }
  };
  setInterval(run, period_ms);
  document.addEventListener("visibilitychange", run);
  const run_soon = () => {
    is_wanted_again = true;
    run();
  };
  addEventListener("hashchange", run_soon);
  queueMicrotask(run); // After the caller's constructor has finished.
  return run_soon;
}
