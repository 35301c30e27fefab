
// The browser for kinds, their actors, and an actor's state. The route holds the selection: #/actors/KIND/NAME.

const actors_per_page = 25;
/** Generous, because the node may have to query other nodes or wait for an election. */
const actor_request_timeout_ms = 15_000;
/** Writing a large state as JSON delays the actor's commands, so such a state is read less often. */
const large_state_characters = 50_000;
const large_state_pause_ms = 10_000;

function kind_path(kind) {
  return `/v1/kinds/${encodeURIComponent(kind)}`;
}

function kind_description(kind) {
  switch (kind.type) {
    case "named": return `${kind.is_workflow ? "workflows" : "named actors"} in ${count(kind.groups, "shard")}`;
    case "placed": return count(kind.groups, "placed group");
    case "own": return `the program's own: ${count(kind.groups, "actor")}`;
    default: return count(kind.groups, "group");
  }
}

/** Shows a list of links and highlights the one named `chosen`. `choices` lists `{name, route, detail}`. */
function show_choices(section, rows, choices, chosen) {
  sync_rows(part(section, "list"), rows, choices.map(x => x.name), name => {
    const row = make("li");
    row.appendChild(make("a")).append(make("span", "literal", name), make("span", "soft small"));
    return row;
  });
  for (const choice of choices) {
    const link = rows.get(choice.name).firstElementChild;
    link.href = link_to_route("actors", ...choice.route);
    link.ariaCurrent = choice.name === chosen ? "true" : null;
    set_text(link.lastElementChild, choice.detail ?? "");
  }
}

/** Turns the answer of /v1/kinds/KIND/inspect into lines of text. */
function actor_facts(actor) {
  const due = x => x.due_ms === null ? "never due" : `due at ${new Date(x.due_ms).toLocaleString("en-GB")}`;
  return [
    `${format_bytes(actor.state_bytes)}, ${count(actor.timer_count, "timer")}, ${count(actor.parked, "parked message")}, `
      + `${count(actor.dead_letter_count, "dead letter")} in ${actor.group}`,
    ...actor.is_complete ? [] : ["Not everything could be counted, so these numbers may be too low."],
    ...actor.is_paused ? [`Paused, because ${actor.pause_reason}.`] : [],
    ...actor.undelivered.map(x => `${count(x.count, "message")} waiting for ${x.to}`),
    ...actor.timers.map(x => `Timer ${x.id}: ${x.message}, ${due(x)}`),
    ...actor.dead_letters.map(x => `Dead letter ${x.id}: ${x.message} from ${x.from} to ${x.to}: ${x.reason}`),
  ];
}

class actor_browser {
  #kinds_section = by_id("kinds");
  #names_section = by_id("names");
  #actor_section = by_id("actor");
  #kind_rows = new Map();
  #name_rows = new Map();
  #kinds = [];
  #names = [];
  #chosen = {}; // Each choice replaces this object, which shows that a pending answer is out of date.
  #pager;

  constructor() {
    addEventListener("hashchange", () => this.#choose());
    poll(5000, () => this.#refresh_kinds());
    poll(1000, () => this.#refresh_state());
    poll(1000, () => this.#refresh_facts());
    // A list of names takes a query to every shard, so it is refreshed less often.
    const refresh_names = poll(5000, () => this.#refresh_names());
    this.#pager = new pager(this.#names_section, actors_per_page, refresh_names);
    for (const filter of ["prefix", "status"])
      part(this.#names_section, filter).addEventListener("input", () => {
        this.#pager.restart();
        refresh_names();
      });
    this.#choose();
  }

  #choose() {
    const [, kind, name] = is_in_view("actors") ? current_route() : [];
    if (kind !== this.#chosen.kind || kind === undefined) {
      this.#names = [];
      this.#pager.restart();
      this.#pager.hide();
      part(this.#names_section, "prefix").value = "";
      part(this.#names_section, "status").value = "";
      part(this.#names_section, "search").hidden = kind === undefined;
      fill(this.#names_section, {notice: kind === undefined ? "Choose a kind." : "Loading\u2026"});
    }
    this.#chosen = {kind, name, next_read_ms: 0, next_inspection_ms: 0};
    set_list(part(this.#actor_section, "facts"), []);
    part(this.#actor_section, "state").hidden = true;
    part(this.#actor_section, "workflow").hidden = true;
    fill(this.#actor_section, {
      title: name === undefined ? "State" : `${kind}/${name}`,
      notice: name === undefined ? "Choose an actor." : "Loading\u2026",
      read_at: "",
    });
    this.#show_lists();
    if (name !== undefined)
      this.#actor_section.firstElementChild.scrollIntoView({block: "nearest"});
  }

  #shows_workflows() {
    return this.#kinds.some(x => x.name === this.#chosen.kind && x.is_workflow);
  }

  #show_lists() {
    part(this.#names_section, "statuses").hidden = !this.#shows_workflows();
    const {kind, name} = this.#chosen;
    const kinds = this.#kinds.map(x => ({name: x.name, route: [x.name], detail: kind_description(x)}));
    show_choices(this.#kinds_section, this.#kind_rows, kinds, kind);
    show_choices(this.#names_section, this.#name_rows, this.#names.map(x => ({name: x, route: [kind, x]})), name);
    const messages = this.#kinds.find(x => x.name === kind)?.messages ?? [];
    const actor = `/v1/actors/${encodeURIComponent(kind)}/${name === undefined ? "NAME" : encodeURIComponent(name)}`;
    part(this.#actor_section, "exposed").hidden = messages.length === 0;
    set_list(part(this.#actor_section, "messages"),
      messages.map(x => `${x.is_command ? "POST" : "GET "} ${actor}/${encodeURIComponent(x.name)}`));
  }

  async #refresh_kinds() {
    if (!is_in_view("actors"))
      return;
    const {body, problem} = await try_fetch_json("/v1/kinds", actor_request_timeout_ms);
    this.#kinds = body?.kinds ?? [];
    fill(this.#kinds_section, {notice: problem ?? (this.#kinds.length > 0 ? "" : "This node has no actors.")});
    this.#show_lists();
    if (this.#kinds.length > 0 && is_in_view("actors") && this.#chosen.kind === undefined)
      location.replace(link_to_route("actors", this.#kinds[0].name));
  }

  async #refresh_names() {
    const {kind} = this.#chosen;
    if (kind === undefined)
      return;
    const position = this.#pager.position;
    const prefix = encodeURIComponent(part(this.#names_section, "prefix").value);
    const status = part(this.#names_section, "status").value;
    part(this.#names_section, "prefix").disabled = status !== "";
    const route = status ? `indexes/status?equal=${status}&cursor=` : `actors?prefix=${prefix}&after=`;
    const {body, problem} = await try_fetch_json(
      `${kind_path(kind)}/${route}${position.after}&limit=${actors_per_page}`, actor_request_timeout_ms);
    if (position !== this.#pager.position)
      return;
    this.#names = body?.names ?? body?.items ?? [];
    fill(this.#names_section, {notice: problem ?? ""});
    if (body)
      this.#pager.show(this.#names.length, body.has_more ? body.cursor ?? encodeURIComponent(this.#names.at(-1)) : null);
    else
      this.#pager.hide();
    this.#show_lists();
  }

  async #refresh_facts() {
    const chosen = this.#chosen;
    const began_ms = performance.now();
    if (chosen.name === undefined || began_ms < chosen.next_inspection_ms)
      return;
    const {body, problem} = await try_fetch_json(
      `${kind_path(chosen.kind)}/inspect?name=${encodeURIComponent(chosen.name)}`, actor_request_timeout_ms);
    // Counting delays the group's commands, so it gets a twentieth of the time at most.
    chosen.next_inspection_ms = body ? began_ms + 20 * (performance.now() - began_ms) : 0;
    if (chosen === this.#chosen)
      set_list(part(this.#actor_section, "facts"), body ? actor_facts(body) : [`Its timers and messages are unknown. ${problem}`]);
  }

  async #refresh_workflow(chosen) {
    const {body, problem} = await try_fetch_json(
      `${kind_path(chosen.kind)}/workflow?name=${encodeURIComponent(chosen.name)}`, actor_request_timeout_ms);
    if (chosen !== this.#chosen)
      return;
    part(this.#actor_section, "state").hidden = true;
    part(this.#actor_section, "workflow").hidden = !body;
    fill(this.#actor_section, {notice: problem ?? "", read_at: ""});
    if (body)
      show_workflow(this.#actor_section, body);
  }

  async #refresh_state() {
    const chosen = this.#chosen;
    if (chosen.name === undefined || performance.now() < chosen.next_read_ms)
      return;
    if (this.#shows_workflows())
      return this.#refresh_workflow(chosen);
    const {body, problem} = await try_fetch_json(
      `${kind_path(chosen.kind)}/state?name=${encodeURIComponent(chosen.name)}`, actor_request_timeout_ms);
    if (chosen !== this.#chosen)
      return;
    const state = part(this.#actor_section, "state");
    state.classList.toggle("stale", !body);
    if (!body) {
      fill(this.#actor_section, {notice: problem}); // The last state stays, with its time.
      return;
    }
    state.hidden = !body.exists;
    show_json(state, body.state);
    if (state.textContent.length > large_state_characters)
      chosen.next_read_ms = performance.now() + large_state_pause_ms;
    fill(this.#actor_section, {
      notice: !body.exists ? "This actor has no state: it doesn't exist."
        : body.is_truncated ? "The state is too large to show in full." : "",
      read_at: `read at ${format_time(Date.now(), Date.now())}`,
    });
  }
}
