
// The map of leaders and replicas: a row for each group and a column for each node, a page at a time.

const map_rows_per_page = 16;
/** In a larger cluster, only nodes with a replica of one of the shown groups get a column. */
const map_all_nodes_max = 16;

/** Returns the CSS class and the tooltip of a replica's mark. */
function mark_of(replica, group) {
  if (replica.role === "unknown")
    return {shape: "unknown", text: "unknown"};
  if (replica.problem)
    return {shape: "troubled", text: `${replica.role}, ${replica.problem}`};
  if (replica.role === "leader" && replica.node !== group.leader)
    return {shape: "follower", text: "former leader"};
  if (replica.role === "absent")
    return {shape: "absent", text: "not open"};
  return {shape: ["leader", "learner"].includes(replica.role) ? replica.role : "follower", text: replica.role};
}

/** Returns the text of the last column: the slowest replica's lag, or why there is none. */
function lag_of(group) {
  if (group.health === "lost" || (group.health === "unavailable" && group.leader !== null))
    return group.health;
  const has_unknown = group.replicas.some(x => x.role === "unknown");
  // A leader doesn't know the lag of a member that hasn't answered since the election.
  if (group.leader !== null)
    return sum_text(group.lag_entries, !has_unknown);
  return group.is_closed ? "closed" : has_unknown ? "unknown" : "no leader";
}

class replica_map {
  #section = by_id("map");
  #rows = new Map();
  #columns = []; // The ids of the nodes.
  #pager;
  #total;

  /** `total` returns the number of the cluster's groups, or null. */
  constructor(total) {
    this.#total = total;
    const refresh = poll(2000, () => this.#refresh());
    this.#pager = new pager(this.#section, map_rows_per_page, refresh);
    part(this.#section, "prefix").addEventListener("input", () => {
      this.#pager.restart();
      refresh();
    });
  }

  async #refresh() {
    if (!is_in_view("cluster"))
      return;
    const position = this.#pager.position;
    const prefix = part(this.#section, "prefix").value;
    const query = `limit=${map_rows_per_page}&prefix=${encodeURIComponent(prefix)}&after=${position.after}`;
    const {body, problem} = await try_fetch_json(`/v1/replicas?${query}`, 5000);
    if (position !== this.#pager.position)
      return;
    fill(this.#section, {notice: body ? "" : `The map isn't up to date. ${problem}`});
    part(this.#section, "table").classList.toggle("stale", !body);
    if (!body)
      return;
    this.#show_columns(body);
    // Names that differ only in bytes that aren't UTF-8 look the same, but their encodings don't.
    sync_rows(part(this.#section, "rows"), this.#rows, body.groups.map(x => x.encoded), () => this.#make_row());
    for (const group of body.groups)
      this.#fill_row(this.#rows.get(group.encoded), group);
    this.#pager.show(body.groups.length, body.next, prefix ? null : this.#total());
  }

  #show_columns({nodes, groups}) {
    const always_shown = nodes.length <= map_all_nodes_max ? nodes : [];
    const ids = new Set([...always_shown, ...groups.flatMap(x => x.replicas)].map(x => x.node));
    const columns = [...ids].sort((a, b) => a - b);
    const header = part(this.#section, "columns");
    if (!header.hasChildNodes() || columns.join() !== this.#columns.join()) {
      this.#columns = columns;
      const node_cells = columns.map(id => make("th", "cell", id));
      const cells = [make("th", "", "Group \\ node"), ...node_cells, make("th", "number", "Lag")];
      header.replaceChildren(...cells.map(x => Object.assign(x, {scope: "col"})));
      sync_rows(part(this.#section, "rows"), this.#rows, []);
    }
    columns.forEach((id, i) => {
      const problem = nodes.find(x => x.node === id)?.problem ?? `node ${id} isn't known here`;
      header.children[i + 1].classList.toggle("bad", problem !== "");
      header.children[i + 1].title = capitalized(problem);
    });
  }

  #make_row() {
    const row = make("tr");
    row.append(Object.assign(make("th", "literal"), {scope: "row"}));
    for (const _ of this.#columns)
      row.appendChild(make("td", "cell")).append(Object.assign(make("i"), {role: "img"}));
    row.append(make("td", "number"));
    return row;
  }

  #fill_row(row, group) {
    set_text(row.firstElementChild, group.group);
    row.firstElementChild.title = group.group;
    const replicas = new Map(group.replicas.map(x => [x.node, x]));
    this.#columns.forEach((id, i) => {
      const mark = replicas.has(id) ? mark_of(replicas.get(id), group) : {shape: "none", text: "no replica"};
      const element = row.children[i + 1].firstElementChild;
      element.className = `mark ${mark.shape}`;
      element.title = `Node ${id}: ${mark.text}`;
    });
    set_text(row.lastElementChild, lag_of(group));
    row.lastElementChild.title = problem_of_verdict(group);
    const is_leaderless = group.leader === null && !group.is_closed;
    row.lastElementChild.classList.toggle("bad", is_leaderless || problem_of_verdict(group) !== "");
  }
}
