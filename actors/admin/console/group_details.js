// What is shown below a group's row: whether it works, what to do, and how far each member is.

function members_of(group) {
  // Only the leader knows how far the others are.
  const is_told = group.members.some(x => x.is_active || x.match > 0);
  const members = group.members.map(x => {
    const role = x.role === "voter" ? "" : ` (${x.role})`;
    const leads = x.node === group.leader ? ", leads" : "";
    return `Node ${x.node}${role}${leads}${is_told ? `: ${progress_of(x, group)}` : ""}`;
  });
  const leader = is_told || !group.leader ? "" : ` The page of node ${group.leader} tells how far each member is.`;
  return {members, leader};
}

class group_details {
  #name;
  #row = made_from("group-details").firstElementChild;
  #is_busy = false;

  constructor(name, parent) {
    this.#name = name;
    parent.append(this.#row);
    this.look();
  }

  remove() {
    this.#row.remove();
  }

  /** The answers may take a while, because this node asks others for them. */
  async look() {
    if (this.#is_busy)
      return;
    this.#is_busy = true;
    await Promise.all([this.#look_why(), this.#look_members()]);
    this.#is_busy = false;
  }

  async #look_why() {
    let next_step = "";
    const why = await told_by(`${path_of(this.#name)}/why`, 15000, x => {
      next_step = with_address(x.next_step ?? "");
      return capitalized(x.why);
    });
    fill(this.#row, {why, next_step});
  }

  async #look_members() {
    let members = [];
    const facts = await told_by(path_of(this.#name), 15000, x => {
      const told = members_of(x);
      members = told.members;
      return `This node has executed ${numbers.format(x.applied)} of ${numbers.format(x.last)} entries. `
        + `Term ${x.term}.${told.leader}`;
    });
    set_list(part(this.#row, "members"), members);
    fill(this.#row, {facts});
  }
}
