// Coordinator a and store b lose their disks at any moment of transfer t, and an operator does as the manual says.
import type { CommitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import { createCoordinatorReplacementRecord } from "../../../../impl/commit/two-phase-commit/coordinator-replacement.ts";
import type { TwoPhaseCommit } from "../../../../impl/commit/two-phase-commit/node.ts";
import {
  clientOutcomes,
  isReplaced,
  viewLog,
} from "../../../../impl/commit/two-phase-commit/replacement.mapping.ts";
import type { Command, CommitRecord } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { createStoreReplacementRecord } from "../../../../impl/commit/two-phase-commit/store-replacement.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { emptyDisk } from "../../../../impl/runtime/host.ts";
import { deepFreeze } from "../../../../impl/runtime/plain-data.ts";
import type { SystemTransition } from "../../../../impl/runtime/system/options.ts";
import type { SystemState } from "../../../../impl/runtime/system/state.ts";
import { createSystem, type System } from "../../../../impl/runtime/system/system.ts";
import { nodeFor, open, transfer } from "./accounts.ts";

type Sites = SystemState<TwoPhaseCommit>;
type Step = SystemTransition<TwoPhaseCommit>;

export interface Losses {
  readonly lost: readonly ("a" | "b")[];
  readonly timers: number;
  readonly crashes?: number;
  /** Both coordinators get a later transfer, so that stores forget t. */
  readonly more?: true;
  /** The new coordinator is asked for t again. */
  readonly again?: true;
}

/** The number of the new store's question also keeps, for the operator, whether the lost one had committed. */
const [QUESTION, HAD_COMMITTED] = [7, 8];

const losing = (state: Sites, node: string, first: CommitRecord): Step => {
  const disk = { ...emptyDisk, lsn: 1, records: [first] };
  const host = {
    up: false,
    core: undefined,
    disk,
    held: [],
    timers: {},
    choice: undefined,
  } as const;
  // What a store has sent ends with its connections. What a coordinator has sent is left for the fence to stop.
  const network = state.network.filter(({ from }) => node === "a" || from !== node);
  const after = deepFreeze({ ...state, nodes: { ...state.nodes, [node]: host }, network });
  return { action: "crash", args: { node, lsn: 0 }, effects: [], state: after };
};

/** A resource manager may hold t from when it was asked until its store acknowledges a commit. */
const mayHold = ({ nodes: { a, b }, network }: Sites): boolean => {
  const log = viewLog(b.disk.records);
  if (log === "empty")
    return network.some(
      ({ to, message }) => to === "b" && message.type === "Prepare" && message.id === "t",
    );
  return (
    log !== "commit" ||
    network.some(({ from, message }) => from === "b" && message.type === "Ack" && isAwaited(a.core))
  );
};

const isAwaited = (a: Sites["nodes"][string]["core"]): boolean =>
  a?.role === "coordinator" &&
  a.startedAt !== null &&
  a.start === 1 &&
  a.transactions["1.1"]?.done.includes("b") === false;

const isAllowed = (state: Sites, step: Step): boolean => {
  if (step.action !== "request") return true;
  const { session, command } = step.args;
  const { a, b } = state.nodes;
  if (session === "first") return !isReplaced(a.disk.records);
  if (a.core?.role !== "coordinator" || a.core.term === undefined || a.core.reports !== undefined)
    return false;
  if (command.type !== "resolve") return true;
  const hadCommitted = b.disk.records.some(
    (one) => "joining" in one && one.joining === HAD_COMMITTED,
  );
  const isCommitted = hadCommitted || clientOutcomes(state, "t").includes("commit");
  return (
    a.core.inherited["1.1"]?.decision === null && isCommitted === (command.decision === "commit")
  );
};

export const losingSites = (
  core: Core<TwoPhaseCommit>,
  config: CommitConfig,
  { lost, more, again, ...faults }: Losses,
): System<TwoPhaseCommit> => {
  const sessions: Record<string, readonly Command[]> = {
    first: [
      open("b"),
      open("c"),
      transfer("t", "b", "c"),
      ...(more ? [transfer("u", "b", "c")] : []),
    ],
    later: [
      ...(again ? [transfer("t", "b", "c")] : []),
      ...(more ? [transfer("r9-v", "b", "c")] : []),
    ],
    commit: [{ type: "resolve", transaction: "1.1", decision: "commit" }],
    abort: [{ type: "resolve", transaction: "1.1", decision: "abort" }],
  };
  const requests = Object.entries(sessions).flatMap(([session, commands]) =>
    commands.map((command, seq) => ({ session, seq, command, to: nodeFor(command) })),
  );
  const whole = createSystem({
    core,
    nodes: { a: config, b: config, c: config },
    requests,
    copies: 1,
    unchecked: true,
    ...faults,
  });
  return {
    ...whole,
    *successors(state) {
      const isOpening = state.replies.length < 2;
      for (const step of whole.successors(state))
        if (isAllowed(state, step) && !(isOpening && step.action === "crash")) yield step;
      if (isOpening) return;
      const { a, b } = state.nodes;
      if (lost.includes("a") && !isReplaced(a.disk.records))
        yield losing(state, "a", createCoordinatorReplacementRecord(9));
      if (!lost.includes("b") || isReplaced(b.disk.records)) return;
      const question = viewLog(b.disk.records) === "commit" ? HAD_COMMITTED : QUESTION;
      yield losing(state, "b", createStoreReplacementRecord(question));
      if (config.presumed !== "commit" && mayHold(state))
        yield losing(state, "b", createStoreReplacementRecord(question, [{ start: 1, number: 1 }]));
    },
  };
};
