// A cluster in which coordinator a and store b may lose their disks at any point of transfer t. A
// simulated operator replaces them by following the manual.
import type { CommitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import {
  isReplaced,
  viewLog,
} from "../../../../impl/commit/two-phase-commit/conformance/replacement.mapping.ts";
import { createCoordinatorReplacementRecord } from "../../../../impl/commit/two-phase-commit/coordinator-replacement.ts";
import type { KitTwoPhaseCommit } from "../../../../impl/commit/two-phase-commit/node.ts";
import type { Command, CommitRecord } from "../../../../impl/commit/two-phase-commit/schema.ts";
import type { Site } from "../../../../impl/commit/two-phase-commit/state.ts";
import { createStoreReplacementRecord } from "../../../../impl/commit/two-phase-commit/store-replacement.ts";
import type { Core } from "../../../../impl/runtime/core.ts";
import { emptyDisk } from "../../../../impl/runtime/host.ts";
import { deepFreeze } from "../../../../impl/runtime/plain-data.ts";
import type { SystemTransition } from "../../../../impl/runtime/system/options.ts";
import type { SystemState } from "../../../../impl/runtime/system/state.ts";
import { createSystem, type System } from "../../../../impl/runtime/system/system.ts";
import { nodeFor, open, transfer } from "./accounts.ts";

type Sites = SystemState<KitTwoPhaseCommit>;
type Step = SystemTransition<KitTwoPhaseCommit>;

export interface DiskLossOptions {
  readonly lost: readonly ("a" | "b")[];
  readonly timers: number;
  readonly crashes?: number;
  /** Both coordinators get a later transfer, so that stores forget t. */
  readonly hasLaterTransfers?: true;
  /** The new coordinator is asked for t again. */
  readonly repeatsTransfer?: true;
}

/** The id of the new store's inquiry also tells the simulated operator whether the lost store had committed. */
const [INQUIRY_ID, INQUIRY_ID_AFTER_COMMIT] = [7, 8];

const loseDisk = (state: Sites, node: string, first: CommitRecord): Step => {
  const disk = { ...emptyDisk, lsn: 1, records: [first] };
  const host = {
    up: false,
    core: undefined,
    disk,
    held: [],
    timers: {},
    choice: undefined,
  } as const;
  // A store's messages are lost with its connections. A coordinator's stay, to test the fence.
  const network = state.network.filter(({ from }) => node === "a" || from !== node);
  const after = deepFreeze({ ...state, nodes: { ...state.nodes, [node]: host }, network });
  return { action: "crash", args: { node, lsn: 0 }, effects: [], state: after };
};

/** A resource manager may hold t from when it was asked until its store acknowledges a commit. */
const mayResourceHoldTransfer = ({ nodes: { a, b }, network }: Sites): boolean => {
  const log = viewLog(b.disk.records);
  if (log === "empty")
    return network.some(
      ({ to, message }) => to === "b" && message.type === "Prepare" && message.id === "t",
    );
  return (
    log !== "commit" ||
    network.some(
      ({ from, message }) => from === "b" && message.type === "Ack" && isAckAwaited(a.core?.state),
    )
  );
};

const isAckAwaited = (a: Site | undefined): boolean =>
  a?.role === "coordinator" &&
  a.startedAt !== null &&
  a.start === 1 &&
  a.transactions["1.1"]?.done.includes("b") === false;

/** Clients wait for the replacement, and the operator resolves t only to its true outcome. */
const isAllowed = (state: Sites, step: Step): boolean => {
  if (step.action !== "request") return true;
  const { session, command } = step.args;
  const { a, b } = state.nodes;
  if (session === "first") return !isReplaced(a.disk.records);
  const coordinator = a.core?.state;
  if (
    coordinator?.role !== "coordinator" ||
    coordinator.term === undefined ||
    coordinator.reports !== undefined
  )
    return false;
  if (command.type !== "resolve") return true;
  const hadCommitted = b.disk.records.some(
    (record) => "joining" in record && record.joining === INQUIRY_ID_AFTER_COMMIT,
  );
  const isCommitted =
    hadCommitted ||
    state.replies.some(
      ({ command, result }) =>
        command.type === "transfer" && command.id === "t" && result.type === "committed",
    );
  return (
    coordinator.inherited["1.1"]?.decision === null &&
    isCommitted === (command.decision === "commit")
  );
};

export const createReplacementSystem = (
  core: Core<KitTwoPhaseCommit>,
  config: CommitConfig,
  { lost, hasLaterTransfers, repeatsTransfer, ...faults }: DiskLossOptions,
): System<KitTwoPhaseCommit> => {
  const sessions: Record<string, readonly Command[]> = {
    first: [
      open("b"),
      open("c"),
      transfer("t", "b", "c"),
      ...(hasLaterTransfers ? [transfer("u", "b", "c")] : []),
    ],
    later: [
      ...(repeatsTransfer ? [transfer("t", "b", "c")] : []),
      ...(hasLaterTransfers ? [transfer("r9-v", "b", "c")] : []),
    ],
    commit: [{ type: "resolve", transaction: "1.1", decision: "commit" }],
    abort: [{ type: "resolve", transaction: "1.1", decision: "abort" }],
  };
  const requests = Object.entries(sessions).flatMap(([session, commands]) =>
    commands.map((command, seq) => ({ session, seq, command, to: nodeFor(command) })),
  );
  const system = createSystem({
    core,
    nodes: { a: config, b: config, c: config },
    requests,
    copies: 1,
    unchecked: true,
    ...faults,
  });
  return {
    ...system,
    *successors(state) {
      const isOpening = state.replies.length < 2;
      for (const step of system.successors(state))
        if (isAllowed(state, step) && !(isOpening && step.action === "crash")) yield step;
      if (isOpening) return;
      const { a, b } = state.nodes;
      if (lost.includes("a") && !isReplaced(a.disk.records))
        yield loseDisk(state, "a", createCoordinatorReplacementRecord(9));
      if (!lost.includes("b") || isReplaced(b.disk.records)) return;
      const inquiryId = viewLog(b.disk.records) === "commit" ? INQUIRY_ID_AFTER_COMMIT : INQUIRY_ID;
      yield loseDisk(state, "b", createStoreReplacementRecord(inquiryId));
      if (config.presumed !== "commit" && mayResourceHoldTransfer(state))
        yield loseDisk(
          state,
          "b",
          createStoreReplacementRecord(inquiryId, [{ start: 1, number: 1 }]),
        );
    },
  };
};
