// The section that shows the catalog: where the groups are, and which operations are in progress.

const places_max = 50;

function describe_placement(group) {
  const state = group.state === "open" ? "" : `, ${group.state}`;
  const move = group.moves_to.length > 0 ? `, moves to ${group.moves_to.join(", ")}` : "";
  const missing = group.missing?.length > 0 ? `, missing on ${group.missing.join(", ")}` : "";
  return `${group.group}: on ${group.nodes.join(", ") || "no node"}${state}${move}${missing}`;
}

class cluster_section {
  #section = by_id("cluster");

  constructor() {
    poll(1000, () => this.#refresh_summary());
    const refresh_places = poll(2000, () => this.#refresh_places());
    part(this.#section, "details").addEventListener("toggle", refresh_places);
    part(this.#section, "prefix").addEventListener("input", refresh_places);
  }

  async #refresh_summary() {
    if (!is_in_view("cluster"))
      return;
    const cluster = await fetch_json("/v1/cluster", 3000);
    this.#section.hidden = cluster.nodes.length === 0;
    const moving = cluster.moving > 0 ? `, ${cluster.moving} moving` : "";
    const shares = cluster.nodes.map(x => `${numbers.format(x.replicas)} on node ${x.node}`).join(", ");
    fill(this.#section, {summary: `${count(cluster.groups, "group")}${moving}. Replicas: ${shares}.`});
    const sentences = [cluster.problem, cluster.unreachable, ...cluster.nodes.map(x => x.progress), cluster.obstacle];
    set_list(part(this.#section, "under_way"), sentences.filter(Boolean).map(capitalized));
  }

  async #refresh_places() {
    if (!is_in_view("cluster") || !part(this.#section, "details").open)
      return;
    const prefix = part(this.#section, "prefix").value;
    const page = await fetch_json(`/v1/cluster/groups?limit=${places_max}&prefix=${encodeURIComponent(prefix)}`);
    set_list(part(this.#section, "places"),
      [...page.groups.map(describe_placement), ...page.next ? ["and more"] : []]);
  }
}
