// The console's entry point. Polls the node's status once a second, and shows a warning if the node stops responding.

const silence_max_ms = 1500;

/** Fetches the first few unready groups. If the node refuses, the counts in the status are shown without names. */
async function fetch_unready_groups(status) {
  const {without_leader, out_of_service} = status.groups;
  if (!without_leader && !out_of_service && status.problems.length === 0)
    return [];
  try {
    return (await fetch_json(`/v1/groups?only=trouble&limit=${named_max + 1}`, 3000)).groups;
  } catch (error) {
    if (error instanceof response_error)
      return [];
    throw error;
  }
}

/** Fetches the explanation for the headline. Returns null if a silent node is all that needs one. */
async function fetch_worst_group(status, unready) {
  if (unready.length > 0 && status.health.lost === 0) {
    const availability = await fetch_json(`${group_path(unready[0].group)}/why`, 15000);
    if (!availability.is_available)
      return availability;
  }
  if (!has_trouble(status.health) || (!has_outage(status.health) && advice_of(status)))
    return null;
  const {groups, catalog} = await fetch_json("/v1/health?limit=1", 15000);
  const is_catalog_worse = ["lost", "unavailable"].includes(catalog?.health) && groups[0]?.health !== "lost";
  return is_catalog_worse ? catalog : groups[0] ?? null;
}

class console_app {
  #nodes = new node_list();
  #overview = new overview_section(x => this.#nodes.show_figures(x));
  #verdict = by_id("verdict");
  #title = document.title;
  #status = null;        // The latest response of /v1/status.
  #unready = [];         // The first groups that have a problem.
  #explanation = "";     // The explanation and next step for the group that is worst off.
  #error_message = "";   // The node's error message, if it refused the status request.
  #pending_since = null; // When the oldest unanswered request was sent.

  constructor() {
    // No requests are sent while the page is hidden, so that time doesn't count as silence.
    document.addEventListener("visibilitychange", () => { this.#pending_since = null; });
    poll(1000, () => this.#refresh_status());
    poll(2000, () => this.#refresh_explanation());
    poll(250, () => this.#show());
    new group_list(by_id("trouble"), "&only=trouble", () => this.#has_trouble());
    new cluster_section();
    new replica_map(() => this.#overview.newest?.totals.groups ?? null);
    new actor_browser();
    const groups = new group_list(by_id("groups"));
    by_id("prefix").addEventListener("input", x => groups.find(x.target.value));
  }

  async #refresh_status() {
    this.#pending_since ??= performance.now();
    try {
      const status = await fetch_json("/v1/status", 3000);
      this.#unready = await fetch_unready_groups(status);
      this.#status = status;
      this.#error_message = "";
      this.#nodes.show(status);
    } catch (error) {
      if (!(error instanceof response_error))
        throw error;
      this.#error_message = error.message;
    }
    this.#pending_since = null;
    this.#show();
  }

  #has_trouble() {
    return this.#unready.length > 0 || (this.#status !== null && has_trouble(this.#status.health));
  }

  async #refresh_explanation() {
    const group = this.#has_trouble() ? await fetch_worst_group(this.#status, this.#unready) : null;
    this.#explanation = group ? `${capitalized(group.why)} ${add_node_address(group.next_step ?? "")}` : "";
  }

  #show() {
    const silence_ms = this.#pending_since === null ? 0 : performance.now() - this.#pending_since;
    const is_silent = silence_ms > silence_max_ms;
    by_id("live").classList.toggle("is-old", is_silent);
    if (is_silent)
      this.#show_verdict(unresponsive_verdict(silence_ms, this.#status),
        this.#status ? remedy_for(this.#status.node) : "");
    else if (this.#error_message)
      this.#show_verdict({is_good: false, brief: this.#error_message, text: this.#error_message}, "");
    else if (this.#status)
      this.#show_verdict(verdict_of(this.#status, this.#unready, this.#overview.newest), this.#advice());
    if (is_silent && this.#status)
      this.#nodes.show_unresponsive(this.#status);
    this.#link_to_others(is_silent);
  }

  #advice() {
    return this.#has_trouble() && this.#explanation ? this.#explanation : advice_of(this.#status);
  }

  #show_verdict(verdict, advice) {
    by_id("as-served").hidden = true;
    by_id("live").hidden = this.#status === null;
    this.#verdict.hidden = false;
    this.#verdict.className = verdict.is_good ? "state good" : "state bad";
    fill(this.#verdict, {sentence: verdict.text, advice});
    // Screen readers announce this element, so it gets the text that doesn't change every second.
    set_text(by_id("announced"), verdict.brief);
    const title = `${verdict.is_good ? "" : "\u26a0 "}${verdict.brief} ${this.#title}`;
    if (document.title !== title)
      document.title = title;
  }

  /** Offers links to the other nodes while this one doesn't respond. */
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
new console_app();
