// Asks this node once a second how the cluster is, and says so if the node itself is silent.

const silence_max_ms = 1500;

/** The first ones. Without their names the status still counts them. */
async function groups_in_trouble(status) {
  const {without_leader, out_of_service} = status.groups;
  if (!without_leader && !out_of_service && status.problems.length === 0)
    return [];
  try {
    return (await ask(`/v1/groups?only=trouble&limit=${named_max + 1}`, 3000)).groups;
  } catch (error) {
    if (error instanceof refusal)
      return [];
    throw error;
  }
}

class live_page {
  #nodes = new node_list();
  #overview = new overview_section(x => this.#nodes.show_figures(x));
  #verdict = by_id("verdict");
  #title = document.title;
  #status = null;   // The newest one.
  #trouble = [];    // The first groups that have a problem.
  #why = "";        // What is wrong with the first of them, and what to do.
  #refusal = "";    // What the node answered instead of a status.
  #asked_at = null; // When the oldest question without an answer was asked.

  constructor() {
    // Nobody asks while the page is hidden, which is no silence.
    document.addEventListener("visibilitychange", () => { this.#asked_at = null; });
    repeat(1000, () => this.#look());
    repeat(2000, () => this.#look_why());
    repeat(250, () => this.#show());
    new group_list(by_id("trouble"), "&only=trouble", () => this.#trouble.length > 0);
    new cluster_section();
    new replica_map(() => this.#overview.newest?.totals.groups ?? null);
    new actor_browser();
    const groups = new group_list(by_id("groups"));
    by_id("prefix").addEventListener("input", x => groups.find(x.target.value));
  }

  async #look() {
    this.#asked_at ??= performance.now();
    try {
      const status = await ask("/v1/status", 3000);
      this.#trouble = await groups_in_trouble(status);
      this.#status = status;
      this.#refusal = "";
      this.#nodes.show(status);
    } catch (error) {
      if (!(error instanceof refusal))
        throw error;
      this.#refusal = error.message;
    }
    this.#asked_at = null;
    this.#show();
  }

  async #look_why() {
    const [group] = this.#trouble;
    if (!group) {
      this.#why = "";
      return;
    }
    const told = await ask(`${path_of(group.group)}/why`, 15000);
    this.#why = told.is_available ? "" : `${capitalized(told.why)} ${with_address(told.next_step ?? "")}`;
  }

  #show() {
    const silence_ms = this.#asked_at === null ? 0 : performance.now() - this.#asked_at;
    const is_silent = silence_ms > silence_max_ms;
    by_id("live").classList.toggle("is-old", is_silent);
    if (is_silent)
      this.#tell(silence_of(silence_ms, this.#status), this.#status ? remedy_for(this.#status.node) : "");
    else if (this.#refusal)
      this.#tell({is_good: false, brief: this.#refusal, text: this.#refusal}, "");
    else if (this.#status)
      this.#tell(verdict_of(this.#status, this.#trouble, this.#overview.newest), this.#advice());
    if (is_silent && this.#status)
      this.#nodes.tell_silence(this.#status);
    this.#link_to_others(is_silent);
  }

  #advice() {
    return this.#trouble.length > 0 && this.#why ? this.#why : advice_of(this.#status);
  }

  #tell(verdict, advice) {
    by_id("as-served").hidden = true;
    by_id("live").hidden = this.#status === null;
    this.#verdict.hidden = false;
    this.#verdict.className = verdict.is_good ? "state good" : "state bad";
    fill(this.#verdict, {sentence: verdict.text, advice});
    // Read aloud: only what has changed, not each second.
    set_text(by_id("announced"), verdict.brief);
    const title = `${verdict.is_good ? "" : "\u26a0 "}${verdict.brief} ${this.#title}`;
    if (document.title !== title)
      document.title = title;
  }

  /** Whoever asks a node that has died is better off at another one. */
  #link_to_others(is_silent) {
    const others = part(this.#verdict, "others");
    if (!is_silent)
      others.replaceChildren();
    else if (!others.hasChildNodes() && this.#status) {
      const connected = this.#status.nodes.filter(x => x.is_connected && x.node !== this.#status.node);
      for (const node of connected) {
        const link = document.createElement("a");
        link_to(link, node.address);
        others.append(others.hasChildNodes() ? ", " : "Ask another node: ", link);
      }
    }
  }
}

start_views();
new live_page();
