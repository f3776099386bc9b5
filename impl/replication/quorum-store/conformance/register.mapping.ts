/**
 * Maps one key of the store to the quorum register of
 * specs/replication/quorum-store/quorum-register.ts.
 *
 * A replica of the spec holds the node's durable copy. Anything else can still be lost, and has not
 * been revealed. A crash keeps the durable copies, so it is no step of the spec: the replica is
 * never down, only slow.
 *
 * In the spec, an answer counts when the replica gives it. In the store, it counts when the
 * coordinator receives it, if ever. So the spec may have counted any reply that was sent, and must
 * have counted those that were received.
 *
 * In the spec, a writer chooses its version once. In the store, the choice is final only when the
 * coordinator has logged it durably. Before that, a retry may choose another version.
 */
import {
  type Instance,
  type Mapping,
  unobserved,
  type View,
} from "../../../../specs/language/index.ts";
import type { ClusterEvent } from "../../../runtime/cluster.ts";
import { actionsByNode } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { QuorumStore } from "../protocol.ts";
import type { Result } from "../schema.ts";
import {
  createSpecNames,
  findDurableCopy,
  findSuccess,
  getSpecPhase,
  isSameRequest,
  listCoordinated,
  type Plan,
  type Register,
  type SpecNames,
  type Store,
} from "./register-clients.mapping.ts";
import { buildHints, type DeliveryOracle } from "./register-hints.mapping.ts";

export {
  type Plan,
  type Register,
  registerConstants,
  type Store,
} from "./register-clients.mapping.ts";

/**
 * @param nodes The nodes, in the order of the spec's replicas.
 * @param isHeard Whether a coordinator will receive a reply. This is known for a finished run, and
 *   reduces the possibilities to track for operations that never finish.
 */
export const quorumStoreMapping =
  (nodes: readonly NodeId[], plan: Plan, isHeard: DeliveryOracle = () => true) =>
  (instance: Instance<Register>): Mapping<Register, Store, ClusterEvent<QuorumStore>> => {
    const names = createSpecNames(instance, nodes, plan);
    const { key } = plan[0].command;
    const hintsAt = (node: NodeId, before: Store, after: Store, step: ClusterEvent<QuorumStore>) =>
      buildHints({ planned: names, key, isHeard, node, before, after, step });
    return {
      view: (store) => viewStore(names, key, store),
      actions: actionsByNode(hintsAt),
    };
  };

/** Coordinators may discard replies from `lost`, so the spec need not have counted those. */
export const viewStore = (
  names: SpecNames,
  key: string,
  store: Store,
  lost?: NodeId,
): View<Register["state"]> => ({
  replica: (r) => ({
    up: true,
    copy: { ...names.copy(findDurableCopy(store, names.node(r), key)), writer: unobserved },
  }),
  operation: (op) => viewOperation(names, store, names.requestOf(op), lost),
  messages: unobserved,
  history: {
    observed: (op) => ({
      client: unobserved,
      call: unobserved,
      result: viewResult(names, findSuccess(store, names.requestOf(op))),
      after: unobserved,
    }),
    written: unobserved,
  },
});

/** The observed part of one operation of the spec. */
export type OperationView = ReturnType<
  Extract<View<Register["state"]>["operation"], (op: never) => unknown>
>;

/**
 * An operation that its coordinator dropped, by crashing or giving up, stays in its last phase. A
 * write that was reported as not written must not have reached its store phase.
 */
const viewOperation = (
  names: SpecNames,
  store: Store,
  request: Plan[number],
  lost?: NodeId,
): OperationView => {
  const idle = { answered: [], copy: { ...names.copy(null), writer: null } };
  if (findSuccess(store, request)) return { phase: "done" as const, ...idle };
  const coordinator = Object.keys(store.nodes).find((node) =>
    listCoordinated(store, node).some((one) => isSameRequest(one, request)),
  );
  const operation =
    coordinator && listCoordinated(store, coordinator).find((one) => isSameRequest(one, request));
  if (operation) {
    const { answers, stored, copy } = operation;
    const phase = getSpecPhase(store, coordinator, operation);
    const responders = phase === "asking" ? answers.map(({ from }) => from) : stored;
    return {
      phase,
      answered: {
        has: new Set(responders.filter((node) => node !== lost).map((node) => names.replica(node))),
      },
      copy: phase === "asking" ? unobserved : { ...names.copy(copy), writer: unobserved },
    };
  }
  const reply = store.replies.find((one) => isSameRequest(one, request))?.result;
  if (reply?.type === "unavailable" && request.command.type === "put") {
    return { phase: "asking" as const, answered: unobserved, copy: unobserved };
  }
  const isKnown = reply !== undefined || store.requests.some((one) => isSameRequest(one, request));
  return isKnown ? unobserved : { phase: "waiting" as const, ...idle };
};

const viewResult = (names: SpecNames, result: Result | undefined) => {
  if (result?.type === "written") return { type: "Written" as const };
  if (result?.type !== "value") return { type: "None" as const };
  return {
    type: "Value" as const,
    value: result.value === null ? null : names.writer(result.value),
  };
};
