// The settings, requests and response checks of remote.ts. It imports only types from k6, so that Node can test it.
import type { Options } from "k6/options";
import { droppedLimit } from "./scenarios.ts";

type Environment = Record<string, string | undefined>;

/** Calls an RPC and returns its message. Throws unless the status is OK. */
export type Invoke = (method: string, request: object) => unknown;

/** The fields that are read from any level of a response. */
interface Result {
  error?: { reason?: string; message?: string } | null;
  results?: Result[];
  answers?: Result[];
  offsets?: Result[];
  partition?: number;
  offset?: string;
  serverTimeMs?: string;
  record?: { timestampMs?: string } | null;
  committed?: { metadata?: string } | null;
}

/** What setup discovers, as JSON for the virtual users. */
export interface Plan {
  partitions: number[];
  perCall: number;
  firstMs: number;
  lastMs: number;
  entries: object[];
}

const RESOLVE = "whence.v1.ResolverService/ResolveTimestamp";
const GROUPS = "whence.v1.GroupOffsetsService/";
/** The name of a scratch group contains this text, and each of its offsets has it as metadata. */
const SCRATCH = "load-test";
const COMMIT_PARTITIONS = 10;
const MIN_SHARE_OF_RATE = 0.9;
const DEFAULT_TIMEOUT_MS = 30_000;
const UNIT_MS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

function span(env: Environment, name: string): number | undefined {
  const text = env[name];
  if (!text) return undefined;
  const [, amount, unit] = /^(\d+)(ms|s|m|h|d)$/.exec(text === "0" ? "0s" : text) ?? [];
  const unitMs = UNIT_MS[unit ?? ""];
  if (unitMs === undefined) throw new Error(`${name} must be a whole number and a unit, such as 100ms or 30s`);
  return Number(amount) * unitMs;
}

function positive(env: Environment, name: string): number | undefined {
  const text = env[name];
  if (!text) return undefined;
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${name} must be a whole number above 0`);
  return Number(text);
}

/** The address and the parameters of Client.connect and Client.invoke. k6 rejects keys without a value. */
export function connection(
  env: Environment,
  read: (path: string) => string,
): { address: string; connect: object; invoke: object } {
  const address = env["WHENCE_SERVER"];
  if (!address || !env["TOPIC"]) throw new Error("set WHENCE_SERVER to HOST:PORT, and TOPIC");
  const tls: Record<string, string> = {};
  for (const [key, suffix] of Object.entries({ cacerts: "CA", cert: "CERT", key: "KEY" })) {
    const path = env[`WHENCE_TLS_${suffix}`];
    if (path) tls[key] = read(path);
  }
  if (!tls["cert"] !== !tls["key"]) throw new Error("set both WHENCE_TLS_CERT and WHENCE_TLS_KEY, or neither");
  const enabled = (env["WHENCE_TLS"] || "false").toLowerCase();
  if (enabled !== "true" && enabled !== "false") throw new Error("WHENCE_TLS must be true or false");
  const authority = env["WHENCE_TLS_SERVER_NAME"];
  const plaintext = enabled === "false" && !authority && Object.keys(tls).length === 0;
  const token = (env["TOKEN_FILE"] ? read(env["TOKEN_FILE"]) : env["WHENCE_TOKEN"])?.trim().replace(/^Bearer +/i, "");
  const timeout = `${span(env, "TIMEOUT") ?? DEFAULT_TIMEOUT_MS}ms`;
  return {
    address,
    connect: { plaintext, tls, timeout, ...(authority ? { authority } : {}) },
    invoke: { timeout, metadata: token ? { authorization: `Bearer ${token}` } : {} },
  };
}

/** Lookups, followed by commits if there is a scratch group. */
export function options(env: Environment): Options {
  const durationMs = span(env, "DURATION") ?? 20_000;
  const vus = positive(env, "CONCURRENCY") ?? 16;
  const rate = positive(env, "RATE");
  const p99 = span(env, "MAX_P99");
  const minCalls = Math.max(1, Math.floor((MIN_SHARE_OF_RATE * (rate ?? 0) * durationMs) / 1000));
  // k6 discards iterations that outlast this, so it covers the timeouts of a connection and a call.
  const gracefulStop = `${2 * (span(env, "TIMEOUT") ?? DEFAULT_TIMEOUT_MS) + 1000}ms`;
  const scenarios: Options["scenarios"] = {};
  const thresholds: Options["thresholds"] = { whence_failed: ["count==0"] };
  (env["SCRATCH_GROUP"] ? ["lookup", "commit"] : ["lookup"]).forEach((exec, index) => {
    const timing = { exec, gracefulStop, duration: `${durationMs}ms`, startTime: `${index * durationMs}ms` };
    scenarios[exec] = rate
      ? { ...timing, executor: "constant-arrival-rate", rate, preAllocatedVUs: vus }
      : { ...timing, executor: "constant-vus", vus };
    // k6 reports a sub-metric only if it has a threshold.
    thresholds[`grpc_req_duration{scenario:${exec}}`] = [p99 === undefined ? "p(99)>=0" : `p(99)<=${p99}`];
    thresholds[`whence_answered{scenario:${exec}}`] = [`count>=${minCalls}`];
    if (rate && p99 !== undefined) Object.assign(thresholds, droppedLimit(exec, (rate * durationMs) / 1000));
  });
  return { scenarios, thresholds, summaryTrendStats: ["count", "med", "p(99)", "max"] };
}

/** Returns the results, unless one has an error or is missing. */
function checked(results: Result[] = [], count: number = results.length): Result[] {
  const error = results.find((one) => one.error)?.error;
  if (error) throw new Error(`${error.reason}: ${error.message}`);
  if (results.length !== count) throw new Error(`expected ${count} results, but received ${results.length}`);
  return results;
}

function answers(response: Result, count?: number): Result[] {
  return checked(checked(response.results, 1)[0]?.answers, count);
}

function timestamps(response: Result): number[] {
  return answers(response).flatMap(({ record }) => (record?.timestampMs ? [Number(record.timestampMs)] : []));
}

function atOrAfter(epochMs: number): object {
  return { at_or_after: { epoch_ms: String(epochMs) } };
}

/** An existing topic. Each method throws on an error at any level of a response. */
export class Target {
  private readonly env: Environment;
  private readonly invoke: Invoke;

  constructor(env: Environment, invoke: Invoke) {
    this.env = env;
    this.invoke = invoke;
  }

  /** Finds the partitions and the time range, and checks the scratch group. Writes nothing. */
  discover(): Plan {
    const latest = this.resolve({ latest: {} });
    const ends = answers(latest);
    const now = Number(latest.serverTimeMs);
    const firsts = timestamps(this.resolve(atOrAfter(Math.max(0, now - (span(this.env, "LAST") ?? now)))));
    if (firsts.length === 0) throw new Error(`topic ${this.env["TOPIC"]} has no records in the time range`);
    const perCall = positive(this.env, "PARTITIONS_PER_CALL") ?? Math.min(100, ends.length);
    if (perCall > ends.length) throw new Error(`PARTITIONS_PER_CALL exceeds the topic's ${ends.length} partitions`);
    const firstMs = Math.min(...firsts);
    return {
      partitions: ends.map((end) => end.partition ?? 0),
      perCall,
      firstMs,
      lastMs: Math.max(firstMs, Math.min(now, this.maxTimestamp())),
      entries: this.commitEntries(ends),
    };
  }

  /** Looks up a random time in consecutive partitions, starting at a random one. */
  lookup({ partitions, perCall, firstMs, lastMs }: Plan, random: () => number): void {
    const start = Math.floor(random() * partitions.length);
    const chosen = partitions.slice(start, start + perCall);
    chosen.push(...partitions.slice(0, perCall - chosen.length));
    answers(this.resolve(atOrAfter(firstMs + Math.floor(random() * (lastMs - firstMs + 1))), chosen), perCall);
  }

  commit({ entries }: Plan): void {
    checked(this.call(`${GROUPS}CommitOffset`, { group: this.env["SCRATCH_GROUP"], entries }).results, entries.length);
  }

  private maxTimestamp(): number {
    try {
      return Math.max(...timestamps(this.resolve({ max_timestamp: {} })));
    } catch (error) {
      // Brokers before Kafka 3.0 cannot report it.
      if (String(error).includes("ERROR_REASON_UNSUPPORTED:")) return Infinity;
      throw error;
    }
  }

  private commitEntries(ends: Result[]): object[] {
    const group = this.env["SCRATCH_GROUP"];
    if (!group) return [];
    if (!group.includes(SCRATCH)) throw new Error(`SCRATCH_GROUP is overwritten, so its name must contain ${SCRATCH}`);
    const [fetched] = checked(this.call(`${GROUPS}FetchOffset`, { queries: [{ group }] }).results, 1);
    if (checked(fetched?.offsets).some(({ committed }) => committed && committed.metadata !== SCRATCH)) {
      throw new Error(`group ${group} has offsets of another client; choose an unused SCRATCH_GROUP`);
    }
    const topic = this.env["TOPIC"];
    return ends
      .slice(0, COMMIT_PARTITIONS)
      .map(({ partition = 0, offset }) => ({ topic, partition, next_offset: offset, metadata: SCRATCH }));
  }

  private resolve(position: object, partitions: number[] = []): Result {
    const staleness = span(this.env, "ACCEPT_STALENESS");
    return this.call(RESOLVE, {
      allow_unusual_time: true,
      no_index: true,
      queries: [{ topic: this.env["TOPIC"], partitions, position }],
      ...(staleness === undefined ? {} : { accept_staleness_ms: String(staleness) }),
    });
  }

  private call(method: string, request: object): Result {
    return this.invoke(method, { source: this.env["SOURCE"] ?? "", ...request }) as Result;
  }
}
