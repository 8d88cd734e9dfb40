// Load-tests a running server. README.md lists the settings.
import execution from "k6/execution";
import { Counter } from "k6/metrics";
import grpc from "k6/net/grpc";
import { type Plan, Target, connection, options as optionsOf } from "./target.ts";

// k6 provides console, but its type definitions do not.
declare const console: { error(message: string): void };

export const options = optionsOf(__ENV);

const server = connection(__ENV, (path) => open(path));
const target = new Target(__ENV, invoke);
const failed = new Counter("whence_failed");
const answered = new Counter("whence_answered");
const client = new grpc.Client();
client.load(["../../proto"], "whence/v1/resolver_service.proto", "whence/v1/group_offsets_service.proto");

// Each virtual user has its own copy of these.
let connected = false;
let logged = false;

export function setup(): Plan | undefined {
  try {
    const plan = target.discover();
    if (plan.entries.length > 0) target.commit(plan);
    return plan;
  } catch (error) {
    execution.test.abort(String(error));
    return undefined;
  }
}

export function lookup(plan: Plan): void {
  count(() => target.lookup(plan, Math.random));
}

export function commit(plan: Plan): void {
  count(() => target.commit(plan));
}

/** An exception alone would end the iteration without failing the test. */
function count(call: () => void): void {
  try {
    call();
    answered.add(1);
  } catch (error) {
    failed.add(1);
    if (!logged) console.error(String(error));
    logged = true;
  }
}

function invoke(method: string, request: object): unknown {
  if (!connected) client.connect(server.address, server.connect);
  connected = true;
  const response = client.invoke(method, request, server.invoke);
  if (response.status !== grpc.StatusOK) {
    // Some versions of k6 leave the error empty if they cannot decode its details.
    throw new Error(`${method}: status ${response.status} ${JSON.stringify(response.error)}`);
  }
  return response.message;
}
