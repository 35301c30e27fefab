// Closed-loop callers in Node.js, for scripts/bench_http.py. Each deposits a cent for a random name, waits for the
// response and starts again. Prints one JSON object.
//
// usage: node bench_http_callers.mjs URL CALLERS NAMES WARM_UP_SECONDS SECONDS [MESSAGE]     posts to URL/NAME/MESSAGE
import { Agent, request } from "node:http";

const base = new URL(process.argv[2]);
const [callers, names, warmUpSeconds, seconds] = process.argv.slice(3).map(Number);
const agent = new Agent({ keepAlive: true });
const start = performance.now() + 1000 * warmUpSeconds;
const end = start + 1000 * seconds;
const latenciesMs = [];
let failed = 0;

/** Resolves to the response's status, or to 0 if there is none. */
function deposit(name) {
  return new Promise((resolve) => {
    const call = request({
      agent,
      host: base.hostname,
      port: base.port,
      method: "POST",
      path: `${base.pathname}/${name}/${process.argv[7] ?? "deposit"}`,
      headers: { "Content-Type": "application/json" },
      signal: AbortSignal.timeout(10_000),
    });
    call.on("response", (response) => {
      response.on("close", () => resolve(response.complete ? response.statusCode : 0));
      response.resume();
    });
    call.on("error", () => resolve(0));
    call.end('{"cents":1}');
  });
}

async function runCaller() {
  while (performance.now() < end) {
    const sent = performance.now();
    const status = await deposit(`name-${Math.floor(Math.random() * names)}`);
    const received = performance.now();
    if (received < start || received > end) continue;
    if (status === 200) latenciesMs.push(received - sent);
    else ++failed;
  }
}

await Promise.all(Array.from({ length: callers }, runCaller));
agent.destroy();
const sorted = Float64Array.from(latenciesMs).sort();
const percentileUs = (percent) => 1000 * (sorted[Math.floor((sorted.length * percent) / 100)] ?? 0);
console.log(JSON.stringify({ rate: sorted.length / seconds, p50_us: percentileUs(50), p99_us: percentileUs(99), failed }));
