// The accounts example's deposit as a virtual object of Restate, for scripts/bench_http.py.
import { object, serve } from "@restatedev/restate-sdk";

// The SDK uses this function, which Node.js has only since version 22.
Promise.withResolvers ??= function () {
  let resolve, reject;
  const promise = new Promise((...settle) => ([resolve, reject] = settle));
  return { promise, resolve, reject };
};

async function deposit(context, request) {
  const cents = request.cents + ((await context.get("cents")) ?? 0);
  context.set("cents", cents);
  return cents;
}

serve({ port: 9080, services: [object({ name: "account", handlers: { deposit } })] });
