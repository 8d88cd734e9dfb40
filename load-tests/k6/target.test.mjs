// Run by load-tests/k6/check.
import assert from "node:assert/strict";
import test from "node:test";

const { Target, connection, options } = await import(`${process.env.COMPILED}/target.js`);

const ENV = { WHENCE_SERVER: "localhost:9000", TOPIC: "orders" };
const error = { reason: "ERROR_REASON_UNSUPPORTED", message: "broken" };
const lookup = (...answers) => ({ serverTimeMs: "9000", results: [{ answers, error: null }] });
const at = (timestampMs) => ({ record: { timestampMs }, error: null });
const group = (metadata) => ({ results: [{ offsets: [{ committed: { metadata } }] }] });
const ENDS = lookup({ partition: 0, offset: "7" }, { partition: 1, offset: "0" });
const DISCOVERY = [ENDS, lookup(at("1000"), { record: null }), lookup(at("5000"), { record: null })];
const PLAN = { partitions: [0, 1], perCall: 2, firstMs: 1000, lastMs: 5000, entries: [] };

function target(env, responses, requests = []) {
  return new Target({ ...ENV, ...env }, (_, request) => responses[requests.push(request) - 1]);
}

test("discovery finds the partitions and a time range that ends by now", () => {
  assert.deepEqual(target({}, DISCOVERY).discover(), PLAN);
  for (const newest of [at("99999"), { error }]) {
    assert.equal(target({}, [ENDS, DISCOVERY[1], lookup(newest)]).discover().lastMs, 9000);
  }
  assert.throws(() => target({}, [ENDS, lookup({}, {})]).discover(), /no records/);
  assert.throws(() => target({ PARTITIONS_PER_CALL: "3" }, DISCOVERY).discover(), /2 partitions/);
});

test("a lookup varies its time and partitions, and starts no index", () => {
  const requests = [];
  target({ SOURCE: "prod", ACCEPT_STALENESS: "0" }, [ENDS], requests).lookup(PLAN, () => 0.5);
  const queries = [{ topic: "orders", partitions: [1, 0], position: { at_or_after: { epoch_ms: "3000" } } }];
  assert.deepEqual(requests, [
    { source: "prod", allow_unusual_time: true, no_index: true, accept_staleness_ms: "0", queries },
  ]);
});

test("an error or a missing result inside OK fails", () => {
  const failure = { results: [{ error }] };
  for (const response of [failure, lookup({}, { error }), lookup({}), {}]) {
    assert.throws(() => target({}, [response]).lookup(PLAN, () => 0), /broken|expected/);
  }
  assert.throws(() => target({}, [failure]).commit({ entries: [{}] }), /broken/);
});

test("only a scratch group is written", () => {
  const discover = (SCRATCH_GROUP, offsets) => target({ SCRATCH_GROUP }, [...DISCOVERY, offsets]).discover();
  assert.deepEqual(Object.keys(options(ENV).scenarios), ["lookup"]);
  assert.deepEqual(Object.keys(options({ SCRATCH_GROUP: "load-test" }).scenarios), ["lookup", "commit"]);
  assert.equal(discover("load-test", group("load-test")).entries[0].next_offset, "7");
  assert.throws(() => discover("billing", group("load-test")), /must contain/);
  assert.throws(() => discover("load-test", group("")), /another client/);
  assert.throws(() => discover("load-test", { results: [{ error }] }), /broken/);
});

test("any TLS setting enables TLS, and a token file takes precedence", () => {
  const of = (env) => connection({ ...ENV, ...env }, (path) => `${path}-text\n`);
  assert.equal(of({}).connect.plaintext, true);
  for (const name of ["WHENCE_TLS", "WHENCE_TLS_CA", "WHENCE_TLS_SERVER_NAME"]) {
    assert.equal(of({ [name]: "true" }).connect.plaintext, false, name);
  }
  assert.throws(() => of({ WHENCE_TLS: "yes" }), /true or false/);
  assert.throws(() => of({ WHENCE_TLS_CERT: "cert" }), /both/);
  assert.deepEqual(of({ WHENCE_TOKEN: "a", TOKEN_FILE: "b" }).invoke.metadata, { authorization: "Bearer b-text" });
});

test("an unrelated SERVER variable does not redirect the token", () => {
  assert.equal(connection({ ...ENV, SERVER: "localhost:1" }, String).address, ENV.WHENCE_SERVER);
});

test("a hung call times out before k6 discards it", () => {
  assert.equal(options({ TIMEOUT: "1m" }).scenarios.lookup.gracefulStop, "121000ms");
});

test("the rate and p99 become thresholds", () => {
  assert.deepEqual(options({ RATE: "100", DURATION: "1m", MAX_P99: "20ms" }).thresholds, {
    whence_failed: ["count==0"],
    "grpc_req_duration{scenario:lookup}": ["p(99)<=20"],
    "whence_answered{scenario:lookup}": ["count>=5400"],
    "dropped_iterations{scenario:lookup}": ["count<=60"],
  });
  assert.throws(() => options({ DURATION: "20" }), /unit/);
});

test("the benchmark topic keeps its old records", async () => {
  const { TOPIC_CONFIG } = await import(`${process.env.COMPILED}/scenarios.js`);
  assert.equal(TOPIC_CONFIG["retention.ms"], "-1");
});
