
// A graph of one or two figures over the last minutes. A line has a gap where its figure isn't known.

const graph_span_min_ms = 60_000;
const graph_span_max_ms = 300_000;
/** Samples that are further apart aren't joined: the page was hidden in between. */
const graph_gap_ms = 5000;

/**
 * Returns the smallest of 1, 2, 4, 6, 8, 10, 20 and so on that is at least the value, so that its half is round too.
 */
function scale_top(value) {
  const unit = 10 ** Math.floor(Math.log10(value));
  return unit * [1, 2, 4, 6, 8, 10].find(x => x * unit >= value);
}

/** The runs of neighbouring samples for which `is_wanted` holds. */
function runs_of(samples, is_wanted) {
  const runs = [];
  samples.forEach((sample, i) => {
    if (!is_wanted(sample))
      return;
    const before = samples[i - 1];
    if (!before || !is_wanted(before) || sample.at_ms - before.at_ms > graph_gap_ms)
      runs.push([]);
    runs.at(-1).push(sample);
  });
  return runs;
}

class graph {
  #element = clone_template("graph").firstElementChild;
  #svg = this.#element.querySelector("svg");
  #options;
  #readouts = [];
  #samples = [];
  #pointer = null; // The pointer's position from 0 to 1; null if it is outside the graph.

  /**
   * `options.series` lists `{label, field}`, where the field is one of the overview's totals. `format` formats a value,
   * and `format_scale` a label of the scale, whose top is at least `top_min`.
   */
  constructor(parent, options) {
    this.#options = options;
    fill(this.#element, {title: options.title});
    options.series.forEach((series, i) => {
      const entry = make("span");
      this.#readouts.push(make("strong"));
      entry.append(make("i", i === 0 ? "swatch" : "swatch second"), `${series.label} `, this.#readouts[i]);
      part(this.#element, "legend").append(entry, " ");
    });
    const point_at = position => {
      this.#pointer = position;
      this.show(this.#samples);
    };
    this.#svg.addEventListener("pointermove", event => {
      const box = this.#svg.getBoundingClientRect();
      point_at((event.clientX - box.left) / box.width);
    });
    this.#svg.addEventListener("pointerleave", () => point_at(null));
    parent.append(this.#element);
  }

  /** `samples` lists `{at_ms, clock_ms, totals, is_complete}`, oldest first. `totals` is null without an answer. */
  show(samples) {
    this.#samples = samples;
    if (samples.length === 0)
      return;
    const {series, format_scale, top_min} = this.#options;
    const end_ms = samples.at(-1).at_ms;
    const span_ms = Math.min(graph_span_max_ms, Math.max(graph_span_min_ms, end_ms - samples[0].at_ms));
    const value = (sample, i) => sample.totals?.[series[i].field] ?? null;
    const top = scale_top(Math.max(top_min, ...samples.flatMap(sample => series.map((_, i) => value(sample, i)))));
    const x = sample => (1000 - 1000 * (end_ms - sample.at_ms) / span_ms).toFixed(1);
    const draw = (name, runs, path) => part(this.#element, name).setAttribute("d", runs.map(path).join(""));
    series.forEach((_, i) => {
      const runs = runs_of(samples, sample => value(sample, i) !== null);
      const points = run => run.map(sample => `${x(sample)} ${(100 - 100 * value(sample, i) / top).toFixed(1)}`);
      draw(`line${i}`, runs, run => `M${points(run).join("L")}h0`); // "h0" makes a single sample a dot.
      if (i === 0)
        draw("area", runs, run => `M${x(run[0])} 100L${points(run).join("L")}V100Z`);
    });
    draw("incomplete", runs_of(samples, sample => !sample.is_complete),
      run => `M${Math.max(0, x(run[0]) - 4)} 0H${x(run.at(-1))}V100H${Math.max(0, x(run[0]) - 4)}Z`);
    const distance = sample => Math.abs(x(sample) - 1000 * (this.#pointer ?? 1));
    const chosen = samples.reduce((a, b) => distance(a) < distance(b) ? a : b);
    draw("cursor", this.#pointer === null ? [] : [chosen], sample => `M${x(sample)} 0V100`);
    fill(this.#element, {
      top: format_scale(top),
      middle: format_scale(top / 2),
      begin: `${format_duration(span_ms)} ago`,
      end: this.#pointer === null ? "now" : `values at ${format_time(chosen.clock_ms, Date.now())}`,
    });
    this.#show_values(series.map((_, i) => value(chosen, i)));
  }

  #show_values(values) {
    const {title, series, format} = this.#options;
    const texts = values.map(x => x === null ? "\u2013" : format(x));
    texts.forEach((text, i) => set_text(this.#readouts[i], text));
    this.#svg.ariaLabel = `${title}: ${series.map((x, i) => `${x.label} ${texts[i]}`).join(", ")}`;
  }
}
