// The cluster's nodes, a row each. Only the asked node tells its disk and the rates of its log.

/** What a node has done a second, by its counts of now and of some seconds ago. */
class rates {
  #readings = [];

  add(status) {
    if (this.#readings[0]?.started_ms !== status.started_ms)
      this.#readings = []; // Its counts began anew.
    this.#readings.push(status);
    if (this.#readings.length > 6)
      this.#readings.shift();
  }

  text() {
    const then = this.#readings[0];
    const now = this.#readings.at(-1);
    const seconds = (now.time_ms - then.time_ms) / 1000;
    if (!(seconds > 0))
      return "";
    const a_second = read => Math.max(0, (read(now) - read(then)) / seconds);
    const entries = count(Math.round(a_second(x => x.executed)), "entry", "entries");
    const syncs = count(Math.round(a_second(x => x.log.syncs)), "sync");
    return `${entries}/s executed, ${syncs}/s, ${bytes(Math.round(a_second(x => x.log.bytes)))}/s written`;
  }
}

/** A node's row of /v1/overview as one line. */
function figures_of(node, tells_why) {
  const lag = node?.lag_entries ? [`${count(node.lag_entries, "entry", "entries")} behind`] : [];
  if ((node?.replicas ?? null) === null)
    return [`Figures unknown${tells_why && node?.problem ? `: ${node.problem}` : ""}`, ...lag].join(" \u00b7 ");
  return [
    `Leads ${numbers.format(node.leaders)} of ${numbers.format(node.replicas)}`,
    ...node.commands_per_second === null ? [] : [`${count(rounded(node.commands_per_second), "command")}/s`],
    ...node.p99_ms === null ? [] : [`p99\u00a0${latency(node.p99_ms)}`],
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
    // Those in trouble first: they have to be seen without scrolling.
    const rank = x => condition_of(x) === "silent" ? 0 : is_in_trouble(x) ? 1 : 2;
    const sorted = [...status.nodes].sort((a, b) => rank(a) - rank(b) || a.node - b.node);
    const nodes = new Map(sorted.map(x => [x.node, x]));
    keep_rows(this.#list, this.#rows, [...nodes.keys()], id => this.#make(id, id === status.node));
    for (const [id, node] of nodes)
      this.#fill(this.#rows.get(id), node, status);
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
      // The row of a node in trouble already says why.
      fill(row, {figures: figures_of(node, !row.classList.contains("bad"))});
    }
  }

  /** The asked node doesn't answer: its row is all that is known to be different. */
  tell_silence(status) {
    const row = this.#rows.get(status.node);
    row.className = "bad";
    fill(row, {condition: "doesn't answer", since: ""});
  }

  #make(id, is_asked) {
    const row = made_from("node-row").firstElementChild;
    if (is_asked) {
      const question = made_from("stop-question");
      const button = question.querySelector("button");
      const answer = part(question, "answer");
      button.addEventListener("click", async () => {
        answer.textContent = "Asking the others.";
        // The name of this page can stand for several nodes.
        const why = await told_by("/v1/may-stop", 15000, x =>
          x.node === id ? capitalized(x.why) : `Node ${x.node} has answered, not node ${id}.`);
        // It stays on the page, and may be wrong a minute later.
        answer.textContent = `${why} (${clock(Date.now(), Date.now())})`;
      });
      row.append(question);
    }
    return row;
  }

  #fill(row, node, status) {
    const condition = condition_of(node);
    row.className = is_in_trouble(node) ? "bad" : condition === "ready" ? "good" : "";
    const is_asked = node.node === status.node;
    const since = node.since_ms ? `since ${clock(node.since_ms, status.time_ms)}` : "";
    fill(row, {
      name: `Node ${node.node}`,
      condition: conditions[condition] ?? condition,
      since: node.is_connected ? `${is_asked ? "running" : "connected"} ${since}` : since,
      disk: is_asked && status.disk?.size_bytes
        ? `${bytes(status.disk.free_bytes)} of ${bytes(status.disk.size_bytes)} free on its disk` : "",
      rates: is_asked ? this.#rates.text() : "",
    });
    link_to(part(row, "address"), node.address, !is_asked);
    set_list(part(row, "problems"), (node.problems ?? []).map(capitalized));
  }
}
