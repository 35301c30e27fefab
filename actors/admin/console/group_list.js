// A paged list of this node's groups, of which there may be a hundred thousand. A click on a name shows the details.

const groups_per_page = 50;

/** Returns a name that sorts directly before all names that begin with `prefix`. */
function just_before(prefix) {
  const characters = [...prefix];
  const last = characters.pop()?.codePointAt(0) ?? 0;
  const begin = characters.join("");
  // The surrogates d800 to dfff aren't valid characters.
  return last === 0 ? begin : begin + String.fromCodePoint(last === 0xe000 ? 0xd7ff : last - 1) + "\u{10ffff}";
}

class group_list {
  #section;
  #query;
  #rows = new Map();
  #details = new Map(); // The expanded rows, by group name.
  #prefix = "";
  #pager;
  #refresh_soon;

  /** `query` is appended to the request to filter the groups. The list is hidden while `is_wanted` returns false. */
  constructor(section, query = "", is_wanted = () => true) {
    this.#section = section;
    this.#query = query;
    section.append(clone_template("group-table"));
    this.#pager = new pager(section, groups_per_page, () => this.#refresh_soon());
    this.#refresh_soon = poll(2000, async () => {
      section.hidden = !is_wanted();
      if (!section.hidden && is_in_view(section.closest("[data-view]").dataset.view))
        await this.#refresh();
    });
  }

  /** Shows only groups whose names begin with `prefix`. */
  find(prefix) {
    this.#prefix = prefix;
    this.#pager.restart(encodeURIComponent(just_before(prefix)));
    this.#refresh_soon();
  }

  async #refresh() {
    const position = this.#pager.position;
    const page = await fetch_json(`/v1/groups?limit=${groups_per_page}${this.#query}&after=${position.after}`);
    if (position !== this.#pager.position)
      return; // The user has moved to another page in the meantime.
    const groups = page.groups.filter(x => x.group.startsWith(this.#prefix));
    const next = groups.length < page.groups.length ? null : page.next;
    this.#pager.show(groups.length, next, this.#prefix || this.#query ? null : page.open);
    this.#show(groups);
  }

  #show(groups) {
    sync_rows(part(this.#section, "table"), this.#rows, groups.map(x => x.group), name => this.#make_row(name));
    for (const group of groups)
      this.#fill_row(this.#rows.get(group.group), group);
    for (const [name, details] of this.#details) {
      if (this.#rows.has(name))
        details.refresh();
      else
        this.#details.delete(name);
    }
  }

  #make_row(name) {
    const row = clone_template("group-row").firstElementChild;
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

  #fill_row(row, group) {
    const now = performance.now();
    const previous = row.reading;
    row.reading = {executed: group.executed, at: now};
    const per_second = previous && now > previous.at
      ? (group.executed - previous.executed) / (now - previous.at) * 1000 : 0;
    const problem = group.problem || problem_of_verdict(group);
    fill(row, {
      condition: problem || "works",
      leader: group.leader ? `node ${group.leader}` : "none",
      committed: numbers.format(group.committed),
      rate: numbers.format(Math.max(0, Math.round(per_second))),
    });
    part(row, "condition").classList.toggle("bad", Boolean(problem));
  }
}
