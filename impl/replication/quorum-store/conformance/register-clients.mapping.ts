// Helpers for the store's mappings. They turn the requests for one key into the spec's clients,
// translate the store's names to the spec's, and query the simulated cluster.
import type { Instance } from "../../../../specs/language/index.ts";
import type { quorumRegister } from "../../../../specs/replication/quorum-store/quorum-register-faults.ts";
import type { Cluster } from "../../../runtime/cluster.ts";
import type { NodeId, Request } from "../../../runtime/core.ts";
import type { QuorumStoreConfig } from "../config.ts";
import { type Copy, getStored, isNewer } from "../copies.ts";
import type { QuorumStore } from "../protocol.ts";
import type { KeyRequest, OperationId, Result } from "../schema.ts";
import type { Operation, Phase } from "../state.ts";

export type Register = ReturnType<typeof quorumRegister>;
export type Store = Cluster<QuorumStore>;
type Constants = Parameters<typeof quorumRegister>[0];
type RequestKey = Pick<Request<QuorumStore>, "session" | "seq">;

/**
 * All requests for one key, in the order of the spec's operations. Each `put` has a unique value.
 */
export type Plan = readonly KeyRequest[];

/**
 * Returns the constants of the spec that a cluster with this plan must conform to.
 *
 * Each request is a separate client, so one that is never answered blocks no other, and one that is
 * retried after its coordinator restarts asks again. The spec breaks ties between equal counters by
 * the order of its clients. So the plan must order writes by their coordinator's name, and then by
 * when that coordinator last started them.
 * @throws RangeError if a request overrides the quorum settings, which the spec does not model.
 */
export const registerConstants = (config: QuorumStoreConfig, plan: Plan): Constants => {
  const { read, write, writeBack } = config;
  for (const { command } of plan) {
    const { r = read, w = write } = command;
    const back = command.type === "get" ? (command.writeBack ?? writeBack) : writeBack;
    if (r === read && w === write && back === writeBack) continue;
    throw new RangeError(
      `r, w and writeBack must match the configuration (${read}, ${write} and ${writeBack}): ${JSON.stringify(command)}`,
    );
  }
  const clients = plan.map(({ command }) => [
    command.type === "put" ? ("write" as const) : ("read" as const),
  ]);
  return {
    replicas: config.nodes.length,
    write,
    read,
    writeBack,
    readFirst: true,
    late: true,
    forgets: true,
    clients,
  };
};

export type SpecNames = ReturnType<typeof createSpecNames>;

/** Creates translations between the store's nodes, requests and copies and those of the spec. */
export const createSpecNames = (
  { spec, constants }: Instance<Register>,
  nodes: readonly NodeId[],
  plan: Plan,
) => {
  const operations = spec.state.operation.keys.values;
  const replicas = spec.state.replica.keys.values;
  const { write, writeBack = false } = constants as Constants;
  /** Returns the operation that wrote a value. */
  const writer = (value: string) =>
    operations[plan.findIndex(({ command }) => command.type === "put" && command.value === value)];
  return {
    write,
    writesBack: writeBack,
    writer,
    replica: (node: NodeId) => replicas[nodes.indexOf(node)],
    node: (replica: (typeof replicas)[number]) => nodes[replicas.indexOf(replica)],
    requestOf: (op: (typeof operations)[number]) => plan[operations.indexOf(op)],
    /** Returns undefined for a request that is not in the plan, such as one for another key. */
    operation: (request: RequestKey): (typeof operations)[number] | undefined =>
      operations[plan.findIndex((one) => isSameRequest(one, request))],
    copy: (copy: Copy | null) => ({
      type: "Copy" as const,
      counter: copy?.version.counter ?? 0,
      value: copy === null ? null : writer(copy.value),
    }),
  };
};

export const isSameRequest = (one: RequestKey, other: RequestKey): boolean =>
  one.session === other.session && one.seq === other.seq;

/** Returns the operations that a node coordinates, or none if it is down. */
export const listCoordinated = ({ nodes }: Store, node: NodeId): readonly Operation[] => {
  const { core } = nodes[node];
  return core === undefined ? [] : Object.values(core.operations);
};

/** Returns the operation that a reply belongs to, if its coordinator still waits for it. */
export const findAwaitingOperation = (
  { nodes }: Store,
  node: NodeId,
  { start, number }: OperationId,
): Operation | undefined => {
  const { core } = nodes[node];
  return core?.start === start ? core.operations[number] : undefined;
};

/** Whether the node has durably logged a version for this request. */
export const isVersionChosen = ({ nodes }: Store, node: NodeId, request: RequestKey): boolean =>
  nodes[node].disk.records.some(
    (record) => record.type === "Write" && isSameRequest(record, request),
  );

/** In the spec, a writer stays in the asking phase until its version is durable. */
export const getSpecPhase = (store: Store, node: NodeId, operation: Operation): Phase =>
  operation.command.type === "put" && !isVersionChosen(store, node, operation)
    ? "asking"
    : operation.phase;

/** Returns the request's result if it succeeded. */
export const findSuccess = ({ replies }: Store, request: RequestKey): Result | undefined =>
  replies.find(
    (reply) =>
      isSameRequest(reply, request) &&
      (reply.result.type === "written" || reply.result.type === "value"),
  )?.result;

/** Returns the node's current copy if it is durable, and otherwise the newest one on its disk. */
export const findDurableCopy = ({ nodes }: Store, node: NodeId, key: string): Copy | null => {
  const { core, disk } = nodes[node];
  const stored = core && getStored(core.copies, key);
  if (core && (stored?.lsn ?? 0) <= disk.lsn) return stored?.copy ?? null;
  let newest: Copy | null = null;
  for (const record of disk.records) {
    if (record.type === "Copy" && record.key === key && isNewer(record.copy, newest))
      newest = record.copy;
  }
  return newest;
};
