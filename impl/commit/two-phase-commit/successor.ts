// An empty coordinator takes the place of one that lost its disk. It fences the lost one at all stores, and finishes each transaction
// whose outcome their reports prove. The others stay in doubt until an operator resolves them: a client may have been told either.
//
// Spec: specs/commit/two-phase-commit-replacement.ts.
import type { NodeId } from "../../runtime/core.ts";
import { inferInherited } from "./inheritance.ts";
import type { CommitRecord, InheritedTransaction, Report } from "./messages.ts";
import { type CoordinatorNode, getVariant, setTimer, termField } from "./node.ts";
import type { Coordinator } from "./state.ts";
import { type TransactionId, toKey } from "./transaction-id.ts";

export const createCoordinatorReplacementRecord = (term: number): CommitRecord => ({
  type: "succeeding",
  term,
});

/** As that of a new store, see joining.ts. It also names the timer. */
const fenceId = ({ state }: CoordinatorNode): TransactionId => ({
  start: 0,
  number: state.term ?? 0,
});

/** The stores whose reports are missing. */
export const missingReports = ({ config, reports }: Coordinator): readonly NodeId[] =>
  reports === undefined
    ? []
    : config.participants.filter((store) => !Object.hasOwn(reports, store));

/** Asks and tells whoever has not answered, and again later. */
export const advanceReplacement = (node: CoordinatorNode): void => {
  const { state, config } = node;
  for (const store of missingReports(state)) node.send(store, { type: "Fence", tx: fenceId(node) });
  const decided = Object.values(state.inherited).filter(({ decision }) => decision !== null);
  for (const one of decided.slice(0, config.limits.transactions))
    sendInheritedDecision(node, one, one.stores);
  if (state.reports !== undefined || decided.length > 0) setTimer(node, fenceId(node), "again");
};

export const onReport = (node: CoordinatorNode, from: NodeId, report: Report): void => {
  const { state } = node;
  if (state.reports === undefined || report.tx.number !== state.term) return;
  state.reports = { ...state.reports, [from]: report };
  if (missingReports(state).length > 0) return;
  // The term is a time in milliseconds, so it is past all earlier starts unless a clock was wrong.
  const start = Object.values(state.reports)
    .flatMap(({ ended, entries }) => [ended, ...entries.map(({ tx }) => tx)])
    .reduce((most, tx) => Math.max(most, tx.start), state.term);
  node.append({
    type: "succeeded",
    start,
    inherited: inferInherited(state.reports, getVariant(node).presumes),
  });
  advanceReplacement(node);
};

export const sendInheritedDecision = (
  node: CoordinatorNode,
  { tx, decision }: InheritedTransaction,
  stores: readonly NodeId[],
): void => {
  if (decision !== null)
    for (const store of stores)
      node.send(store, { type: "Decision", tx, decision, ...termField(node) });
};

export const onInheritedAck = (
  node: CoordinatorNode,
  from: NodeId,
  one: InheritedTransaction,
): void => {
  if (one.decision === null) return;
  const stores = one.stores.filter((store) => store !== from);
  if (stores.length === 0) node.append({ type: "released", tx: one.tx });
  else node.state.inherited[toKey(one.tx)] = { ...one, stores };
};

/** Nobody acknowledges the outcome that is presumed: it is forgotten once it is on disk. */
export const releasePresumed = (node: CoordinatorNode): void => {
  if ((node.state.inheritedAt ?? 0) > node.durable) return;
  for (const { tx, decision } of Object.values(node.state.inherited))
    if (decision !== null && !getVariant(node).acknowledged.includes(decision))
      node.append({ type: "released", tx });
};
