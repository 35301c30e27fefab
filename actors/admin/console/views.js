
// The console's views. The URL's fragment says which one is shown, as in #/actors/account/alice, so that links and the
// browser's history work. Views that aren't shown send no requests.

const view_names = ["cluster", "actors", "node"];

/** The view's name, followed by its arguments. */
function current_route() {
  try {
    const route = location.hash.split("/").slice(1).map(decodeURIComponent);
    return view_names.includes(route[0]) ? route : [view_names[0]];
  } catch {
    return [view_names[0]]; // The fragment has invalid percent-encoding.
  }
}

function link_to_route(...route) {
  return `#/${route.map(encodeURIComponent).join("/")}`;
}

function is_in_view(name) {
  return current_route()[0] === name;
}

function start_views() {
  const show = () => {
    for (const element of document.querySelectorAll("[data-view]"))
      element.classList.toggle("out-of-view", !is_in_view(element.dataset.view));
    for (const link of by_id("views").children)
      link.ariaCurrent = link.hash === link_to_route(current_route()[0]) ? "page" : null;
  };
  addEventListener("hashchange", show);
  by_id("views").hidden = false;
  show();
}
