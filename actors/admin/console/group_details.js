// The details below a group's row: its availability, the next step, and each member's progress.

function describe_members(group) {
  // Only the leader knows the members' progress.
  const has_progress = group.members.some(x => x.is_active || x.match > 0);
  const members = group.members.map(x => {
    const role = x.role === "voter" ? "" : ` (${x.role})`;
    const leads = x.node === group.leader ? ", leads" : "";
    return `Node ${x.node}${role}${leads}${has_progress ? `: ${progress_of(x, group)}` : ""}`;
  });
  const leader = has_progress || !group.leader ? ""
    : ` The page of node ${group.leader} tells how far each member is.`;
  return {members, leader};
}

class group_details {
  #name;
  #row = clone_template("group-details").firstElementChild;
  #is_busy = false;

  constructor(name, parent) {
    this.#name = name;
    parent.append(this.#row);
    this.refresh();
  }

  remove() {
    this.#row.remove();
  }

  /** Skips the refresh if one is running. Responses can be slow, because the node queries its peers. */
  async refresh() {
    if (this.#is_busy)
      return;
    this.#is_busy = true;
    await Promise.all([this.#refresh_availability(), this.#refresh_members()]);
    this.#is_busy = false;
  }

  async #refresh_availability() {
    let next_step = "";
    const why = await fetch_as_text(`${group_path(this.#name)}/why`, 15000, x => {
      next_step = add_node_address(x.next_step ?? "");
      return capitalized(x.why);
    });
    fill(this.#row, {why, next_step});
  }

  async #refresh_members() {
    let members = [];
    const facts = await fetch_as_text(group_path(this.#name), 15000, x => {
      const described = describe_members(x);
      members = described.members;
      return `This node has executed ${numbers.format(x.applied)} of ${numbers.format(x.last)} entries. `
        + `Term ${x.term}.${described.leader}`;
    });
    set_list(part(this.#row, "members"), members);
    fill(this.#row, {facts});
  }
}
