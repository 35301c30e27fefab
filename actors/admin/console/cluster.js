// What the cluster's catalog knows: where the groups are, and what is under way.

const places_max = 50;

function place_of(group) {
  const state = group.state === "open" ? "" : `, ${group.state}`;
  const move = group.moves_to.length > 0 ? `, moves to ${group.moves_to.join(", ")}` : "";
  const missing = group.missing?.length > 0 ? `, missing on ${group.missing.join(", ")}` : "";
  return `${group.group}: on ${group.nodes.join(", ") || "no node"}${state}${move}${missing}`;
}

class cluster_section {
  #section = by_id("cluster");

  constructor() {
    repeat(1000, () => this.#look());
    const list = repeat(2000, () => this.#list());
    part(this.#section, "details").addEventListener("toggle", list);
    part(this.#section, "prefix").addEventListener("input", list);
  }

  async #look() {
    if (!is_in_view("cluster"))
      return;
    const told = await ask("/v1/cluster", 3000);
    this.#section.hidden = told.nodes.length === 0;
    const moving = told.moving > 0 ? `, ${told.moving} moving` : "";
    const shares = told.nodes.map(x => `${numbers.format(x.replicas)} on node ${x.node}`).join(", ");
    fill(this.#section, {summary: `${count(told.groups, "group")}${moving}. Replicas: ${shares}.`});
    const sentences = [told.problem, told.unreachable, ...told.nodes.map(x => x.progress), told.obstacle];
    set_list(part(this.#section, "under_way"), sentences.filter(Boolean).map(capitalized));
  }

  async #list() {
    if (!is_in_view("cluster") || !part(this.#section, "details").open)
      return;
    const prefix = part(this.#section, "prefix").value;
    const told = await ask(`/v1/cluster/groups?limit=${places_max}&prefix=${encodeURIComponent(prefix)}`);
    set_list(part(this.#section, "places"), [...told.groups.map(place_of), ...told.next ? ["and more"] : []]);
  }
}
