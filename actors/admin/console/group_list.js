// Groups, a page at a time: this node may have a hundred thousand. A click on a name shows its members.

const groups_a_page = 50;

/** The greatest text before `prefix`: what follows it begins with the groups that are named like that. */
function just_before(prefix) {
  const characters = [...prefix];
  const last = characters.pop()?.codePointAt(0) ?? 0;
  const begin = characters.join("");
  // No character has the numbers from d800 to dfff.
  return last === 0 ? begin : begin + String.fromCodePoint(last === 0xe000 ? 0xd7ff : last - 1) + "\u{10ffff}";
}

class group_list {
  #section;
  #query;
  #rows = new Map();
  #details = new Map(); // What is shown below a group's row.
  #prefix = "";
  #pager;
  #look_again;

  /** `query`: which groups; the list is hidden while `is_wanted` says so. */
  constructor(section, query = "", is_wanted = () => true) {
    this.#section = section;
    this.#query = query;
    section.append(made_from("group-table"));
    this.#pager = new pager(section, groups_a_page, () => this.#look_again());
    this.#look_again = repeat(2000, async () => {
      section.hidden = !is_wanted();
      if (!section.hidden && is_in_view(section.closest("[data-view]").dataset.view))
        await this.#look();
    });
  }

  /** Only groups whose names begin with this. */
  find(prefix) {
    this.#prefix = prefix;
    this.#pager.restart(encodeURIComponent(just_before(prefix)));
    this.#look_again();
  }

  async #look() {
    const position = this.#pager.position;
    const told = await ask(`/v1/groups?limit=${groups_a_page}${this.#query}&after=${position.after}`);
    if (position !== this.#pager.position)
      return; // The page was turned meanwhile.
    const groups = told.groups.filter(x => x.group.startsWith(this.#prefix));
    const next = groups.length < told.groups.length ? null : told.next;
    this.#pager.show(groups.length, next, this.#prefix || this.#query ? null : told.open);
    this.#show(groups);
  }

  #show(groups) {
    keep_rows(part(this.#section, "table"), this.#rows, groups.map(x => x.group), name => this.#make(name));
    for (const group of groups)
      this.#fill(this.#rows.get(group.group), group);
    for (const [name, details] of this.#details) {
      if (this.#rows.has(name))
        details.look();
      else
        this.#details.delete(name);
    }
  }

  #make(name) {
    const row = made_from("group-row").firstElementChild;
    const button = part(row, "name");
    button.textContent = name;
    button.addEventListener("click", () => {
      const is_open = this.#details.has(name);
      if (is_open) {
        this.#details.get(name).remove();
        this.#details.delete(name);
      } else {
        this.#details.set(name, new group_details(name, row));
      }
      button.ariaExpanded = String(!is_open);
    });
    return row;
  }

  #fill(row, group) {
    const now = performance.now();
    const then = row.reading;
    row.reading = {executed: group.executed, at: now};
    const a_second = then && now > then.at ? (group.executed - then.executed) / (now - then.at) * 1000 : 0;
    fill(row, {
      condition: group.problem || "works",
      leader: group.leader ? `node ${group.leader}` : "none",
      committed: numbers.format(group.committed),
      rate: numbers.format(Math.max(0, Math.round(a_second))),
    });
    part(row, "condition").classList.toggle("bad", Boolean(group.problem));
  }
}
