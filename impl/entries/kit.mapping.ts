// `quorate/kit/mapping`: what the mappings and plans of the reference protocols share, and their
// copies import. `quorate/kit` has the few helpers that a small plan needs.

/** The actions of a spec, by name. */
export type ActionsOf<D> = import("../../specs/language/instance.ts").ActionsOf<D>;
export type { ActionHint } from "../../specs/language/mapping.ts";
// Random runs.
export { resolveConfig } from "../kit/config.ts";
// The records and messages that a step has stored and sent, and the names of its nodes.
export { findCheckpointStart, listOwnRecords } from "../kit/conformance/checkpoints.mapping.ts";
export { nameIds } from "../kit/conformance/conformance-plan.mapping.ts";
export {
  isResult,
  listOutgoing,
  mapDurableActions,
  type NodeStep,
} from "../kit/conformance/durable-actions.mapping.ts";
export {
  listOwnMessages,
  type OwnMessage,
  recordOwnMessages,
} from "../kit/conformance/own-messages.mapping.ts";
// The meaning of a replicated log.
export {
  compareAsJson,
  EntryNumbers,
  type MachineModel,
  ReferenceMachine,
} from "../kit/conformance/reference-machine.mapping.ts";
// Runs whose nodes have the supervisor of a real node, which streams snapshots and evicts sessions.
export type { SimulatedLimits } from "../kit/conformance/simulated-core.mapping.ts";
export { isStreamed, unwrapTransfer } from "../kit/conformance/snapshot-transfer.mapping.ts";
// A simulated cluster and its steps.
export type { RuntimeTypes } from "../kit/create-core.ts";
export type { Cluster, ClusterEvent, Reply } from "../runtime/cluster.ts";
export type { Effect } from "../runtime/core.ts";
export {
  firstLsn,
  type Host,
  lastLsn,
  type OutgoingEffect,
  type ReplyEffect,
  type SendEffect,
  type UpHost,
} from "../runtime/host.ts";
export { isNoAnswer } from "../runtime/no-answer.ts";
export { SESSION_PREFIX } from "../runtime/session.ts";
export type { Faults } from "../runtime/simulator/faults.ts";
export type { Simulation } from "../runtime/simulator/simulation.ts";
export { type Chooser, drawOneOf } from "../runtime/simulator/tape.ts";
export {
  drawSupervisorLimits,
  superviseSetup,
  superviseSimulation,
  TINY_SUPERVISOR_LIMITS,
  UNCHECKED_SUPERVISION,
} from "../storage/key-value/conformance/supervised-runs.mapping.ts";
