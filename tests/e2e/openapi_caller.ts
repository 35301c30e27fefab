// Calls example-accounts through the clients that openapi_test.py generates, and prints the results as JSON.
// The compiler checks the calls against the generated types.
import { Accounts, ApiError } from "./codegen";
import { Api } from "./swagger/api";

declare const process: { argv: string[] };
const url = process.argv[2];

async function failureOf(call: Promise<unknown>) {
  try {
    return await call;
  } catch (failure) {
    if (!(failure instanceof ApiError)) throw failure;
    return [failure.status, failure.body.error, failure.body.outcome];
  }
}

async function useCodegenClient() {
  const { account } = new Accounts({ BASE: url });
  const name = "zoë smith";
  const deposit = { name, requestBody: { cents: 100 }, idempotencyKey: "first" };
  const results = {
    deposit: await account.accountDeposit(deposit),
    repetition: await account.accountDeposit(deposit),
    transfer: await account.accountTransfer({ name, requestBody: { to: "bob", cents: "30" } }),
    overdraft: await failureOf(account.accountTransfer({ name, requestBody: { to: "bob", cents: 71 } })),
  };
  const id = await account.accountCheque({ name, requestBody: { to: "bob", cents: 5, seconds: 3600 } });
  if (typeof id !== "string") throw new Error(id.message);
  await account.accountCash({ name: "bob", requestBody: { from: name, id } });
  return { ...results, balance: await account.accountBalance({ name }) };
}

async function useSwaggerClient() {
  const { v1 } = new Api({ baseUrl: url });
  const deposit: string = (await v1.accountDeposit("carol", { cents: 50 })).data;
  const id: string = (await v1.accountCheque("carol", { to: "bob", cents: 7, seconds: 3600 })).data;
  await v1.accountCash("bob", { from: "carol", id });
  return { deposit, balance: (await v1.accountBalance("carol")).data };
}

async function main() {
  console.log(JSON.stringify({ codegen: await useCodegenClient(), swagger: await useSwaggerClient() }));
}

main();
