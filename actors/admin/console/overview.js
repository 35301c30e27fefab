
// The totals of the whole cluster and their graphs, from /v1/overview.

const unknown_tile = {value: "unknown", detail: ""};

/** Formats a sum, as a lower bound if some nodes haven't contributed to it. */
function sum_text(value, is_complete) {
  if (value === null || (value === 0 && !is_complete))
    return unknown_tile.value;
  const text = value < 1e6 ? numbers.format(rounded(value)) : short_numbers.format(value);
  return is_complete ? text : `\u2265\u00a0${text}`;
}

function have_all_answered(totals) {
  return totals.nodes_answering === totals.nodes;
}

/** Whether the leader of each open group has contributed. Closed groups have none. */
function have_all_leaders_answered(totals) {
  return totals.leaders === totals.groups || (have_all_answered(totals) && totals.replicas_unready === 0);
}

/** For each tile, a function that computes its texts from an overview. */
const tiles = {
  "Nodes": ({totals}) => ({
    value: numbers.format(totals.nodes),
    detail: have_all_answered(totals) ? "all answer" : `${totals.nodes - totals.nodes_answering} unknown`,
  }),
  "Groups": ({totals, has_catalog}) => ({
    value: sum_text(totals.groups, has_catalog),
    detail: totals.leaders === 0 && totals.groups > 0 ? "no leader is known"
      : `${sum_text(totals.leaders, have_all_answered(totals) || totals.leaders === totals.groups)} with a leader`,
  }),
  "Replicas": ({totals}) => ({
    value: sum_text(totals.replicas, have_all_answered(totals)),
    detail: totals.replicas_unready > 0 ? `${sum_text(totals.replicas_unready, have_all_answered(totals))} in trouble`
      : have_all_answered(totals) ? "none in trouble" : "",
  }),
  "Named actors": ({totals}) => {
    const is_complete = have_all_leaders_answered(totals);
    const dead_letters = totals.dead_letters > 0 ? `, ${count(totals.dead_letters, "dead letter")}` : "";
    return {
      value: sum_text(totals.actors, is_complete),
      detail: is_complete ? `${count(totals.undelivered, "message")} in flight${dead_letters}`
        : `in groups with a leader${dead_letters}`,
    };
  },
  "Commands/s": ({totals}) => ({
    value: sum_text(totals.commands_per_second, totals.nodes_measured === totals.nodes),
    detail: totals.failures_per_second > 0 ? `${numbers.format(rounded(totals.failures_per_second))} failed`
      : totals.nodes_measured === totals.nodes ? "none failed" : "",
  }),
  "Latency, p99": ({totals}) => totals.p99_ms !== null
    ? {value: format_latency(totals.p99_ms), detail: `median ${format_latency(totals.p50_ms)}`}
    : totals.nodes_measured === totals.nodes ? {value: "\u2013", detail: "no commands"} : unknown_tile,
};

/** The texts of a tile for the outside calls to one destination. */
function destination_tile(name, calls, totals) {
  const notes = [
    calls.is_paused && "paused",
    calls.is_disabled && "disabled",
    calls.has_held_groups && `${numbers.format(calls.held)} held after a restore`,
    calls.unconfigured > 0 && "missing in a destinations-file",
    calls.failing > 0 && `${numbers.format(calls.failing)} failing: ${calls.last_failure}`,
  ];
  return {
    label: `Calls waiting for ${name}`,
    value: sum_text(calls.waiting, have_all_leaders_answered(totals)),
    detail: notes.filter(Boolean).join(", "),
  };
}

const graph_options = [
  {
    title: "Commands/s", top_min: 10, format: x => numbers.format(rounded(x)), format_scale: short_numbers.format,
    series: [{label: "done", field: "commands_per_second"}, {label: "failed", field: "failures_per_second"}],
  },
  {
    title: "Latency", top_min: 1, format: format_latency, format_scale: format_latency,
    series: [{label: "median", field: "p50_ms"}, {label: "p99", field: "p99_ms"}],
  },
  {
    title: "Lag", top_min: 10, format: x => count(x, "entry", "entries"), format_scale: short_numbers.format,
    series: [{label: "slowest replica", field: "lag_entries"}],
  },
];

function missing_nodes_notice(overview) {
  const missing = overview.nodes.filter(x => x.replicas === null).map(x => x.node);
  if (missing.length === 0)
    return "";
  const nodes = missing.length > 8 ? count(missing.length, "node")
    : `${missing.length === 1 ? "node" : "nodes"} ${missing.join(", ")}`;
  return `The totals lack the figures of ${nodes}. The graphs are shaded while figures are missing.`;
}

class overview_section {
  /** The newest answer; null if the last request has failed. */
  newest = null;
  #section = by_id("totals");
  #tiles = new Map();
  #destinations = new Map();
  #graphs = graph_options.map(options => new graph(by_id("graphs"), options));
  #samples = [];
  #on_change;

  constructor(on_change) {
    this.#on_change = on_change;
    sync_rows(part(this.#section, "tiles"), this.#tiles, Object.keys(tiles), label => {
      const tile = clone_template("tile").firstElementChild;
      fill(tile, {label, ...unknown_tile});
      return tile;
    });
    // Polls in every view, because the headline needs the totals and the graphs should have no gaps.
    poll(1000, () => this.#refresh());
  }

  async #refresh() {
    const {body: overview = null, problem} = await try_fetch_json("/v1/overview", 5000);
    const is_repeated = overview !== null && overview.time_ms === this.newest?.time_ms;
    this.newest = overview;
    for (const [label, tile] of this.#tiles) {
      const texts = overview ? tiles[label](overview) : unknown_tile;
      fill(tile, texts);
      part(tile, "value").classList.toggle("soft", texts.value === unknown_tile.value);
    }
    fill(this.#section, {notice: overview ? missing_nodes_notice(overview) : `There are no totals. ${problem}`});
    this.#show_destinations(overview);
    if (!is_repeated)
      this.#add_sample(overview?.totals ?? null);
    this.#on_change(overview);
  }

  #show_destinations(overview) {
    const list = part(this.#section, "destinations");
    const names = Object.keys(overview?.destinations ?? {});
    list.hidden = names.length === 0;
    sync_rows(list, this.#destinations, names, () => clone_template("tile").firstElementChild);
    for (const [name, tile] of this.#destinations)
      fill(tile, destination_tile(name, overview.destinations[name], overview.totals));
  }

  #add_sample(totals) {
    const at_ms = performance.now();
    // The first response after a pause has no rates at all. It is drawn as a gap, not as incomplete.
    const is_complete = totals !== null && totals.nodes_answering === totals.nodes
      && [0, totals.nodes].includes(totals.nodes_measured);
    this.#samples = this.#samples.filter(x => at_ms - x.at_ms <= graph_span_max_ms);
    this.#samples.push({at_ms, clock_ms: Date.now(), totals, is_complete});
    for (const plot of this.#graphs)
      plot.show(this.#samples);
  }
}
