// The console's request and response types, derived from the protos.
import type { DescMethod, MessageJsonType, MessageShape } from '@bufbuild/protobuf';
import type { ClusterService } from '../target/whence/v1/cluster_service_pb.js';
import type { ExportService } from '../target/whence/v1/export_service_pb.js';
import type { GroupOffsetsService } from '../target/whence/v1/group_offsets_service_pb.js';
import type { HistogramService } from '../target/whence/v1/histogram_service_pb.js';
import type { LogService } from '../target/whence/v1/log_service_pb.js';
import type { ResolverService } from '../target/whence/v1/resolver_service_pb.js';

type Paths<Name extends string, S extends { method: Record<string, DescMethod> }> = {
  [K in keyof S['method'] & string as `${Name}/${Capitalize<K>}`]: S['method'][K];
};
type Methods = Paths<'ClusterService', typeof ClusterService> &
  Paths<'ExportService', typeof ExportService> &
  Paths<'GroupOffsetsService', typeof GroupOffsetsService> &
  Paths<'HistogramService', typeof HistogramService> &
  Paths<'LogService', typeof LogService> &
  Paths<'ResolverService', typeof ResolverService>;

/** The server prints default values, so a JSON field is optional only if the message's field is. */
type Printed<M, J> = J extends (infer Item)[]
  ? Printed<M extends (infer Element)[] ? Element : never, Item>[]
  : J extends object
    ? { [K in keyof M as K & keyof J]: Printed<NonNullable<M[K]>, NonNullable<J[K & keyof J]>> }
    : J;

export type Rpc = keyof Methods;
export type Request<R extends Rpc> = MessageJsonType<Methods[R]['input']>;
export type Response<R extends Rpc> = Printed<
  MessageShape<Methods[R]['output']>,
  MessageJsonType<Methods[R]['output']>
>;

export type Applied = Response<'GroupOffsetsService/ApplyReset'>;
export type Catalog = Response<'LogService/ListTopics'>;
export type Description = Response<'LogService/DescribeTopic'>;
export type GroupLag = Response<'GroupOffsetsService/GetGroupLag'>['results'][0];
export type GroupSummary = Response<'GroupOffsetsService/ListGroups'>['groups'][0];
export type Histogram = Response<'HistogramService/GetHistogram'>;
export type PartitionError = NonNullable<GroupLag['error']>;
export type Plan = Response<'GroupOffsetsService/PlanReset'>;
export type ReadRecord = Response<'LogService/Read'>['records'][0];
export type TopicSummary = Response<'LogService/ListTopics'>['topics'][0];
export type WindowAnswer = WindowResult['answers'][0];
export type WindowResult = Response<'ResolverService/ResolveWindow'>['results'][0];
