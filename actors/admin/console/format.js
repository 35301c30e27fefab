"use strict";

// Formats numbers, times and sentences. Nothing here touches the DOM.

const numbers = new Intl.NumberFormat("en", {maximumFractionDigits: 1});

function count(n, one, many = `${one}s`) {
  return `${numbers.format(n)} ${n === 1 ? one : many}`;
}

const short_numbers = new Intl.NumberFormat("en", {notation: "compact", maximumSignificantDigits: 3});

/** Fractions matter only in small rates. */
function rounded(rate) {
  return rate < 10 ? Math.round(rate * 10) / 10 : Math.round(rate);
}

function format_latency(ms) {
  return ms < 1000 ? `${short_numbers.format(ms)}\u00a0ms` : `${short_numbers.format(ms / 1000)}\u00a0s`;
}

/** Uses a no-break space, so that the number and its unit stay on one line. */
function format_duration(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const [value, unit] = seconds < 120 ? [seconds, "s"]
    : seconds < 7200 ? [seconds / 60, "min"]
    : seconds < 172800 ? [seconds / 3600, "h"] : [seconds / 86400, "days"];
  return `${Math.floor(value)}\u00a0${unit}`;
}

/** Formats a time in the user's time zone, with the date if it differs from that of `now_ms`. */
function format_time(ms, now_ms) {
  const time = new Date(ms);
  const day = {day: "numeric", month: "short"};
  const is_today = time.toDateString() === new Date(now_ms).toDateString();
  return (is_today ? "" : time.toLocaleDateString("en-GB", day) + ", ") + time.toLocaleTimeString("en-GB");
}

function format_bytes(n) {
  const units = ["B", "kB", "MB", "GB", "TB", "PB"];
  let unit = 0;
  for (; n >= 1000 && unit + 1 < units.length; unit++)
    n /= 1000;
  return `${n < 10 ? numbers.format(n) : Math.round(n)}\u00a0${units[unit]}`;
}

function capitalized(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

const conditions = {
  ready: "ready", not_ready: "not ready", stopping: "stopping", failed: "failed", silent: "silent",
  refused: "refused", unknown: "tells nothing about itself",
};

function condition_of(node) {
  return node.is_connected === false && node.state !== "refused" ? "silent" : node.state;
}

function is_unhealthy(node) {
  const condition = condition_of(node);
  // A node that hasn't been asked yet is unknown, but has no problems.
  return condition === "unknown" ? node.problems.length > 0 : condition !== "ready";
}

/** Describes a node's problem. `brief` is stable while nothing changes, whereas `text` includes the elapsed time. */
function fault_of_node(node, now_ms) {
  const name = `Node ${node.node}`;
  const condition = condition_of(node);
  if (condition === "silent" && !node.since_ms)
    return {brief: `${name} is silent.`, text: `${capitalized(node.problems[0] ?? `${name} is silent`)}.`};
  if (condition === "silent") {
    const since = `${format_duration(now_ms - node.since_ms)}, since ${format_time(node.since_ms, now_ms)}`;
    return {brief: `${name} is silent.`, text: `${name} has been silent for ${since}.`};
  }
  const briefs = {
    not_ready: "isn't ready", failed: "has failed", refused: "and this one refuse each other",
    unknown: "doesn't say how it is",
  };
  const brief = briefs[condition] ?? `is ${condition}`;
  const [problem] = node.problems;
  return {brief: `${name} ${brief}.`, text: `${name} ${brief}${problem ? `: ${problem}` : ""}.`};
}

const named_max = 3;

/** `unready` lists the first groups that have a problem, and more than `named_max` of them if there are that many. */
function faults_of_groups(groups, unready) {
  const {without_leader = 0, out_of_service = 0} = groups;
  const counted = without_leader + out_of_service;
  if (unready.length > 0 && Math.max(unready.length, counted) <= named_max)
    return unready.map(x => `Group '${x.group}' ${x.problem}.`);
  const faults = [];
  if (without_leader > 0)
    faults.push(`${count(without_leader, "group has", "groups have")} no leader.`);
  if (out_of_service > 0)
    faults.push(`${count(out_of_service, "group is", "groups are")} out of service.`);
  return counted > 0 || unready.length === 0 ? faults : [`More than ${named_max} groups are in trouble.`];
}

/** Counts the groups of the whole cluster that have one of these verdicts, as sentences. */
function faults_of_health(health, ...verdicts) {
  return verdicts.flatMap(x => [
    ...health[x] > 0 ? [`${count(health[x], "group is", "groups are")} ${x}.`] : [],
    ...health.catalog?.health === x && x !== "degraded" ? [`The catalog is ${x}.`] : [],
  ]);
}

/** `group` is a row with `health` and `reasons`. Returns "" if it is well, or not judged. */
function problem_of_verdict(group) {
  return ["well", "unknown"].includes(group.health) ? "" : `is ${group.health}: ${group.reasons.join(", ")}`;
}

function has_outage(health) {
  return faults_of_health(health, "lost", "unavailable").length > 0;
}

function has_trouble(health) {
  return has_outage(health) || health.degraded > 0;
}

/** Counts the cluster's groups if there is an overview, and otherwise the groups of this node. */
function group_total_of(status, overview) {
  return overview === null ? `${count(status.groups.open, "group")} on this node`
    : `${overview.has_catalog ? "" : "at least "}${count(overview.totals.groups, "group")}`;
}

/** Summarizes the cluster's health as this node sees it. */
function verdict_of(status, unready, overview) {
  const as_fault = x => ({brief: x, text: x});
  const groups = faults_of_groups(status.groups, unready).map(as_fault);
  const unhealthy = status.nodes.filter(is_unhealthy);
  const silent = unhealthy.filter(x => condition_of(x) === "silent");
  // If groups have problems, they explain better why a node isn't ready.
  const others = groups.length > 0 ? [] : unhealthy.filter(x => !silent.includes(x));
  const nodes = [...silent, ...others].map(x => fault_of_node(x, status.time_ms));
  if (nodes.length > named_max) {
    const more = `${count(nodes.length - named_max, "more node is", "more nodes are")} in trouble.`;
    nodes.splice(named_max, nodes.length, as_fault(more));
  }
  const counts = (...verdicts) => faults_of_health(status.health, ...verdicts).map(as_fault);
  const warnings = (status.warnings ?? []).slice(0, named_max).map(x => as_fault(`${capitalized(x)}.`));
  const faults = [...counts("lost", "unavailable"), ...groups, ...nodes, ...counts("degraded"), ...warnings];
  // The status warns only of this node's replicas, and the totals cover the whole cluster.
  if (faults.length === 0)
    for (const [field, noun] of [["dead_letters", "dead letter"], ["paused_actors", "paused actor"]])
      if (overview?.totals[field] > 0)
        faults.push(as_fault(`The cluster has ${count(overview.totals[field], noun)}.`));
  const is_good = faults.length === 0;
  if (is_good) {
    const size = `${count(status.nodes.length, "node")}, ${group_total_of(status, overview)}.`;
    const all = status.health.is_complete ? `All is well: ${size}`
      : `No trouble is known: ${size} This node is still starting.`;
    faults.push(as_fault(all + (status.nodes.length === 1 ? " No other node can go on if this one is lost." : "")));
  }
  const join = read => faults.map(read).join(" ");
  return {is_good, brief: join(x => x.brief), text: join(x => x.text)};
}

/** Returns advice on disconnected nodes. */
function advice_of(status) {
  const silent = status.nodes.filter(x => condition_of(x) === "silent");
  if (silent.length === 0)
    return "";
  const {without_leader, out_of_service} = status.groups;
  const do_all_work = !without_leader && !out_of_service && !has_outage(status.health);
  return (do_all_work ? "All groups here still work. " : "") + (silent.length === 1
    ? remedy_for(silent[0].node) : "Start them again, or see whether their machines and network work.");
}

function remedy_for(node) {
  return `Start node ${node} again, or see whether its machine and network work.`;
}

/** Adds this node's address to a suggested `caucus recover` command. */
function add_node_address(text) {
  if (location.hostname.endsWith(".localhost")) // That is the private address of `caucus console`.
    return text;
  return text.replaceAll("'caucus recover'", `'caucus recover --nodes ${location.host}'`);
}

/** Returns the headline for when this node doesn't respond. `status` is its last response, or null. */
function unresponsive_verdict(ms, status) {
  const brief = "This node doesn't answer.";
  const shown = status ? `; the page shows how things stood at ${format_time(status.time_ms, Date.now())}` : "";
  return {is_good: false, brief, text: `This node hasn't answered for ${format_duration(ms)}${shown}.`};
}

/** Describes a member's replication progress, as reported by the leader. */
function progress_of(member, group) {
  if (!member.is_active && member.match === 0) // No response since the election, so its progress is unknown.
    return "doesn't answer";
  const behind = Math.max(0, group.last - member.match);
  const lag = behind === 0 ? "has all entries" : `${count(behind, "entry", "entries")} behind`;
  return member.is_active ? lag : `doesn't answer, ${lag}`;
}
