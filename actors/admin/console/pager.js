
// The buttons below a list that is read a page at a time.

class pager {
  #element;
  #page_size;
  #positions = [{after: ""}]; // The start of each page up to the current one.
  #next = null;               // The name after which the next page starts.

  constructor(parent, page_size, on_turn) {
    this.#element = clone_template("pager").firstElementChild;
    this.#element.hidden = true;
    this.#page_size = page_size;
    parent.append(this.#element);
    const turn_by = (button, is_possible, turn) => part(this.#element, button).addEventListener("click", () => {
      if (!is_possible())
        return;
      turn();
      this.#next = null;
      on_turn();
    });
    turn_by("back", () => this.#positions.length > 1, () => this.#positions.pop());
    turn_by("on", () => this.#next !== null, () => this.#positions.push({after: this.#next}));
  }

  /**
   * `after` is the URL-encoded name after which the page starts. Each page change and restart yields a new object, so a
   * caller can recognize an outdated response by comparing identity.
   */
  get position() {
    return this.#positions.at(-1);
  }

  restart(after = "") {
    this.#positions = [{after}];
    this.#next = null;
  }

  hide() {
    this.#element.hidden = true;
  }

  /** `next` is null on the last page. `total` is null if it isn't known. */
  show(rows, next, total = null) {
    this.#next = next;
    if (rows === 0 && this.#positions.length > 1)
      this.#positions.pop(); // All rows of this page have disappeared, so go back.
    const first = (this.#positions.length - 1) * this.#page_size + 1;
    const range = `${numbers.format(first)} to ${numbers.format(first + rows - 1)}`
      + (total === null ? "" : ` of ${numbers.format(total)}`);
    fill(this.#element, {range: rows === 0 ? "There is none." : range});
    const is_first = this.#positions.length === 1;
    for (const [button, is_disabled] of [["back", is_first], ["on", next === null]]) {
      part(this.#element, button).ariaDisabled = String(is_disabled);
      part(this.#element, button).hidden = is_first && next === null;
    }
    this.#element.hidden = is_first && next === null && rows > 0;
  }
}
