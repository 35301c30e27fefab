
// Shows a JSON value with indentation and colours. Every part of it becomes a text node.

/** Longer texts are shown without colours, which would take an element for each token. */
const coloured_characters_max = 50_000;

function show_json(element, value) {
  const text = JSON.stringify(value ?? null, null, 2);
  if (element.textContent === text)
    return; // Selected text stays selected.
  if (text.length > coloured_characters_max) {
    element.textContent = text;
    return;
  }
  const parts = document.createDocumentFragment();
  let end = 0;
  for (const token of text.matchAll(/("(?:[^"\\]|\\.)*")(:)?|[-\w.+]+/g)) {
    const kind = token[2] ? "json-key" : token[1] ? "json-string" : "json-number";
    parts.append(text.slice(end, token.index), make("span", kind, token[0]));
    end = token.index + token[0].length;
  }
  parts.append(text.slice(end));
  element.replaceChildren(parts);
}
