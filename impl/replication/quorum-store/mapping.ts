/**
 * The store, as far as it keeps one key, seen as the quorum register of specs/replication/quorum-register.ts.
 *
 * A replica of the spec holds what is durable at the node: what is not can still be lost, and nobody was told of it. A node that
 * crashes keeps its copies, so that in the spec nothing happens, and the replica is never down: it only takes its time.
 *
 * In the spec a replica's answer counts when it is given; in the store it counts when the coordinator hears it, if ever. So for
 * each reply that leaves a replica the spec may have counted it or not, and it must have counted those that are heard.
 *
 * In the spec a writer has chosen its version once and for all; in the store it has when its coordinator's log says so durably,
 * and before that it may be asked again, and choose another one.
 */
import {
  type Instance,
  type Mapping,
  unobserved,
  type View,
} from "../../../specs/language/index.ts";
import type { ClusterEvent } from "../../runtime/cluster.ts";
import { actionsByNode } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
import { buildHints, type DeliveryOracle } from "./hints.mapping.ts";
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
} from "./plan.mapping.ts";
import type { QuorumStore } from "./protocol.ts";
import type { Result } from "./schema.ts";

export { type Plan, type Register, registerConstants, type Store } from "./plan.mapping.ts";

/**
 * @param nodes in the order of the spec's replicas
 * @param isHeard whether a coordinator will hear a reply to a request from this node, where that is known, as of a run that is
 *   over; then less must be kept in mind of operations that never end
 */
export const quorumStoreMapping =
  (nodes: readonly NodeId[], plan: Plan, isHeard: DeliveryOracle = () => true) =>
  (instance: Instance<Register>): Mapping<Register, Store, ClusterEvent<QuorumStore>> => {
    const names = createSpecNames(instance, nodes, plan);
    const { key } = plan[0].command;
    const at = (node: NodeId, before: Store, after: Store, step: ClusterEvent<QuorumStore>) =>
      buildHints({ planned: names, key, isHeard, node, before, after, step });
    return {
      view: (store) => viewStore(names, key, store),
      actions: actionsByNode(at),
    };
  };

/** What coordinators have heard from `lost` they may forget, so the spec need not have counted it. */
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

/** What is seen of one operation of the spec. */
export type OperationView = ReturnType<
  Extract<View<Register["state"]>["operation"], (op: never) => unknown>
>;

/**
 * What a coordinator has forgotten, because it stopped or gave up, is where it was when last seen, and goes nowhere. A write that
 * is said to have written nothing must not have begun to store.
 */
const viewOperation = (
  names: SpecNames,
  store: Store,
  request: Plan[number],
  lost?: NodeId,
): OperationView => {
  const settled = { answered: [], copy: { ...names.copy(null), writer: null } };
  if (findSuccess(store, request)) return { phase: "done" as const, ...settled };
  const coordinator = Object.keys(store.nodes).find((node) =>
    listCoordinated(store, node).some((one) => isSameRequest(one, request)),
  );
  const operation =
    coordinator && listCoordinated(store, coordinator).find((one) => isSameRequest(one, request));
  if (operation) {
    const { answers, stored, copy } = operation;
    const phase = getSpecPhase(store, coordinator, operation);
    const heard = phase === "asking" ? answers.map(({ from }) => from) : stored;
    return {
      phase,
      answered: {
        has: new Set(heard.filter((node) => node !== lost).map((node) => names.replica(node))),
      },
      copy: phase === "asking" ? unobserved : { ...names.copy(copy), writer: unobserved },
    };
  }
  const told = store.replies.find((one) => isSameRequest(one, request))?.result;
  if (told?.type === "unavailable" && request.command.type === "put") {
    return { phase: "asking" as const, answered: unobserved, copy: unobserved };
  }
  const isKnown = told !== undefined || store.requests.some((one) => isSameRequest(one, request));
  return isKnown ? unobserved : { phase: "waiting" as const, ...settled };
};

const viewResult = (names: SpecNames, result: Result | undefined) => {
  if (result?.type === "written") return { type: "Written" as const };
  if (result?.type !== "value") return { type: "None" as const };
  return {
    type: "Value" as const,
    value: result.value === null ? null : names.writer(result.value),
  };
};
