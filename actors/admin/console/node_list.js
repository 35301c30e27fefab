// The list of the cluster's nodes. Disk space and log rates are shown only for the node that served the page.

/** Computes a node's rates per second from its last few status responses. */
class rates {
  #readings = [];

  add(status) {
    if (this.#readings[0]?.started_ms !== status.started_ms)
      this.#readings = []; // The node has restarted, which resets its counters.
    this.#readings.push(status);
    if (this.#readings.length > 6)
      this.#readings.shift();
  }

  text() {
    const oldest = this.#readings[0];
    const now = this.#readings.at(-1);
    const seconds = (now.time_ms - oldest.time_ms) / 1000;
    if (!(seconds > 0))
      return "";
    const per_second = read => Math.max(0, (read(now) - read(oldest)) / seconds);
    const entries = count(Math.round(per_second(x => x.executed)), "entry", "entries");
    const syncs = count(Math.round(per_second(x => x.log.syncs)), "sync");
    return `${entries}/s executed, ${syncs}/s, ${format_bytes(Math.round(per_second(x => x.log.bytes)))}/s written`;
  }
}

/** Formats a node's row of /v1/overview as one line. */
function figures_of(node, shows_reason) {
  const lag = node?.lag_entries ? [`${count(node.lag_entries, "entry", "entries")} behind`] : [];
  if ((node?.replicas ?? null) === null)
    return [`Figures unknown${shows_reason && node?.problem ? `: ${node.problem}` : ""}`, ...lag].join(" \u00b7 ");
  return [
    `Leads ${numbers.format(node.leaders)} of ${numbers.format(node.replicas)}`,
    ...node.commands_per_second === null ? [] : [`${count(rounded(node.commands_per_second), "command")}/s`],
    ...node.p99_ms === null ? [] : [`p99\u00a0${format_latency(node.p99_ms)}`],
    ...lag,
  ].join(" \u00b7 ");
}

class node_list {
  #list = by_id("nodes");
  #rows = new Map();
  #rates = new rates();
  #overview = null;

  show(status) {
    this.#rates.add(status);
    // Unhealthy nodes come first, so that they are visible without scrolling.
    const rank = x => condition_of(x) === "silent" ? 0 : is_unhealthy(x) ? 1 : 2;
    const sorted = [...status.nodes].sort((a, b) => rank(a) - rank(b) || a.node - b.node);
    const nodes = new Map(sorted.map(x => [x.node, x]));
    sync_rows(this.#list, this.#rows, [...nodes.keys()], id => this.#make_row(id, id === status.node));
    for (const [id, node] of nodes)
      this.#fill_row(this.#rows.get(id), node, status);
    this.show_figures(this.#overview);
  }

  /** `overview` is the newest answer of /v1/overview, or null if there is none. */
  show_figures(overview) {
    this.#overview = overview;
    const figures = new Map(overview?.nodes.map(x => [x.node, x]));
    const most = Math.max(1, ...[...figures.values()].map(x => x.replicas ?? 0));
    for (const [id, row] of this.#rows) {
      const node = figures.get(id);
      const is_known = (node?.replicas ?? null) !== null;
      const width = n => `${is_known ? 100 * n / most : 0}%`;
      part(row, "share").classList.toggle("unknown", !is_known);
      part(row, "leaders").style.width = width(node?.leaders);
      part(row, "followers").style.width = width(node?.replicas - node?.leaders);
      // The row of an unhealthy node already shows the reason.
      fill(row, {figures: figures_of(node, !row.classList.contains("bad"))});
    }
  }

  /** Marks the row of the node that served the page as unresponsive. Nothing new is known about the others. */
  show_unresponsive(status) {
    const row = this.#rows.get(status.node);
    row.className = "bad";
    fill(row, {condition: "doesn't answer", since: ""});
  }

  #make_row(id, is_local) {
    const row = clone_template("node-row").firstElementChild;
    if (is_local) {
      const question = clone_template("stop-question");
      const button = question.querySelector("button");
      const answer = part(question, "answer");
      button.addEventListener("click", async () => {
        answer.textContent = "Asking the others.";
        // Behind a load balancer, another node may respond.
        const verdict = await fetch_as_text("/v1/may-stop", 15000, x =>
          x.node === id ? capitalized(x.why) : `Node ${x.node} has answered, not node ${id}.`);
        // The verdict stays on the page and can become outdated, so it gets a timestamp.
        answer.textContent = `${verdict} (${format_time(Date.now(), Date.now())})`;
      });
      row.append(question);
    }
    return row;
  }

  #fill_row(row, node, status) {
    const condition = condition_of(node);
    row.className = is_unhealthy(node) ? "bad" : condition === "ready" ? "good" : "";
    const is_local = node.node === status.node;
    const since = node.since_ms ? `since ${format_time(node.since_ms, status.time_ms)}` : "";
    fill(row, {
      name: `Node ${node.node}`,
      condition: conditions[condition] ?? condition,
      since: node.is_connected ? `${is_local ? "running" : "connected"} ${since}` : since,
      disk: is_local && status.disk?.size_bytes
        ? `${format_bytes(status.disk.free_bytes)} of ${format_bytes(status.disk.size_bytes)} free on its disk` : "",
      rates: is_local ? this.#rates.text() : "",
    });
    link_to(part(row, "address"), node.address, !is_local);
    set_list(part(row, "problems"), (node.problems ?? []).map(capitalized));
  }
}
