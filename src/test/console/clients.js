// Connect and gRPC clients from connect-node.
import { createClient } from '@connectrpc/connect';
import { createConnectTransport, createGrpcTransport } from '@connectrpc/connect-node';
import { ExportService } from './target/whence/v1/export_service_pb.js';
import { GroupOffsetsService } from './target/whence/v1/group_offsets_service_pb.js';
import { LogService } from './target/whence/v1/log_service_pb.js';
import { ResolverService } from './target/whence/v1/resolver_service_pb.js';

/** The timestamp of SampleBroker's first records. */
export const START = Date.parse('2024-03-09T02:00Z');

/** @param {number} ms */
export const at = (ms) => /** @type {const} */ ({ form: { case: 'epochMs', value: BigInt(ms) } });

/** @param {string} token @returns {import('@connectrpc/connect').Interceptor} */
const bearer = (token) => (next) => (request) => {
  if (token) request.header.set('Authorization', `Bearer ${token}`);
  return next(request);
};

/** @param {import('@connectrpc/connect').Transport} transport */
const clients = (transport) => ({
  transport,
  log: createClient(LogService, transport),
  groups: createClient(GroupOffsetsService, transport),
  resolver: createClient(ResolverService, transport),
  records: createClient(ExportService, transport),
});

/** @param {string} address */
export const grpcClients = (address) =>
  clients(createGrpcTransport({ baseUrl: `http://${address}`, interceptors: [bearer('admin')] }));

/** @param {string} baseUrl @param {'1.1' | '2'} httpVersion */
export const connectClients = (baseUrl, token = 'admin', httpVersion = '1.1', nodeOptions = {}) =>
  clients(
    createConnectTransport({
      baseUrl,
      httpVersion,
      nodeOptions,
      useBinaryFormat: false,
      interceptors: [bearer(token)],
    }),
  );

/**
 * Appends to the source "live" from two alternating producers, whose batches overlap in time.
 * @param {ReturnType<typeof grpcClients>} grpc @param {string} topic @param {number} partition @param {number[]} times
 */
export async function produce({ log }, topic, partition, times) {
  const value = Buffer.from('{"status":"paid"}');
  for (const producer of [0, 1]) {
    const records = times.filter((_, i) => i % 2 === producer).map((ms) => ({ timestampMs: BigInt(ms), value }));
    if (!records.length) continue;
    const { results } = await log.append({ source: 'live', entries: [{ topic, partition, records }] });
    if (results[0].error) throw new Error(results[0].error.message);
  }
}

/** Evenly spaced times that end at `last`. @param {number} length @param {number} stepMs @param {number} last */
export const timesUntil = (length, stepMs, last) => Array.from({ length }, (_, i) => last - (length - 1 - i) * stepMs);
