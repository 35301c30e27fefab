// Rows made from the page's templates. Texts from outside become text nodes, so markup in them stays text.

function by_id(id) {
  return document.getElementById(id);
}

function made_from(template) {
  return by_id(template).content.cloneNode(true);
}

function make(tag, class_name = "", text = "") {
  return Object.assign(document.createElement(tag), {className: class_name, textContent: text});
}

function part(element, name) {
  return element.querySelector(`[data-is="${name}"]`);
}

/** Leaves what hasn't changed alone, so that selected text stays selected. */
function set_text(element, text) {
  if (element.textContent !== text)
    element.textContent = text;
}

function fill(element, texts) {
  for (const [name, text] of Object.entries(texts))
    set_text(part(element, name), text);
}

function set_list(list, texts) {
  while (list.children.length > texts.length)
    list.lastElementChild.remove();
  while (list.children.length < texts.length)
    list.append(document.createElement("li"));
  texts.forEach((text, i) => set_text(list.children[i], text));
}

/** Makes the children those of `keys`, in this order. Those that stay keep their place and their focus. */
function keep_rows(parent, rows, keys, make) {
  const wanted = new Set(keys);
  for (const [key, row] of rows) {
    if (!wanted.has(key)) {
      row.remove();
      rows.delete(key);
    }
  }
  let before = null;
  for (const key of [...keys].reverse()) {
    if (!rows.has(key))
      rows.set(key, make(key));
    const row = rows.get(key);
    if (row.parentNode !== parent || row.nextElementSibling !== before)
      parent.insertBefore(row, before);
    before = row;
  }
}

/** To a node's own page, at the address that the cluster has for it. */
function link_to(link, address, is_elsewhere = true) {
  if (link.textContent === address)
    return;
  link.textContent = address;
  const url = `${location.protocol}//${address}/`;
  if (is_elsewhere && URL.canParse(url))
    link.href = url;
}
