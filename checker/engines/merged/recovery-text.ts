// Words what a proof of recovery assumes, and why there is none. Each reason continues "not decided, because".
import { isAwaitable } from "../../model/definition/fairness.ts";
import type { Model } from "../../model/definition/model.ts";
import type { NumberField } from "../../model/state/numbers.ts";
import type { Finding } from "../../search/search.ts";
import type { NumberLimit } from "../real/number-limits.ts";
import type { RecoveryProof } from "./recovery-proof.ts";

const NO_REAL_RUN = "no real run was found to do so";

const joinDistinct = (names: readonly string[]): string => [...new Set(names)].join(", ");

/** Returns the `assumes` lines of these proofs. */
export const listRecoveryAssumptions = (
  model: Model,
  proofs: readonly RecoveryProof[],
): string[] => {
  if (proofs.length === 0) return [];
  const stopping = model.actions
    .filter(({ role, index }) => role === "request" && model.finiteActions.includes(index))
    .filter(({ index }) => !isAwaitable(model, index))
    .map(({ name }) => name);
  const ending = joinDistinct(proofs.flatMap((proof) => proof.onlyWhileOwed));
  return [
    proofs.some((proof) => proof.needsTurns) &&
      "timers are about equally fast: beyond faultsWithin, no timeout fires twice while another stays enabled",
    ending !== "" && `beyond faultsWithin, these happen only while a goal is awaited: ${ending}`,
    stopping.length > 0 &&
      `like faults, these requests end within faultsWithin: ${stopping.join(", ")}`,
    proofs.some(({ highest }) => Object.keys(highest).length === 0) &&
      "no limit in the spec ends a livelock; that was not decided, because no number of the state rises across faultsWithin",
  ].filter((line) => line !== false);
};

export const NOTHING_CROSSES =
  "no step goes beyond faultsWithin. If a guard or within limits the same number, remove that limit, which would also end a livelock. Otherwise remove faultsWithin";

export const STARTS_BEYOND = "an initial state is beyond faultsWithin. Raise that bound";

export const describeStrongTimeout = (action: string): string =>
  `the timeout ${action} is strongly fair, which faultsWithin does not support. Make it weakly fair, or remove its role`;

export const describeRefusal = (reason: string): string =>
  `the messages cannot be merged beyond faultsWithin: ${reason}`;

export const describeError = (message: string): string =>
  `the spec may throw beyond faultsWithin: ${message}`;

export const describeBeyond = (obstacle: string): string => `beyond faultsWithin, ${obstacle}`;

export const describeOtherBound = (action: string): string =>
  `within or allow cuts off ${action}, which must happen. Move that bound into faultsWithin`;

export const describeEndlessRun = (actions: readonly string[]): string =>
  describeBeyond(
    `a run of merged states may repeat ${joinDistinct(actions)} without reaching the goal, and ${NO_REAL_RUN}`,
  );

export const describeOverflow = (
  field: NumberField | undefined,
  actions: readonly string[],
): string => {
  const outcome = field ? `${field.name} passes ${field.end}` : "a value leaves its type";
  return describeBeyond(
    `a run of merged states may take ${joinDistinct(actions)} until ${outcome}, and ${NO_REAL_RUN}. Widen that type. If no width is enough, this may be a livelock`,
  );
};

export const describeLimit = ({ field, action, end }: NumberLimit): string =>
  action === undefined
    ? `the recovery may raise ${field.name} almost to the end of its type, where a limit could have stopped a livelock. Widen the type beyond ${end}`
    : `${action} acts differently once ${field.name} is above ${end}, and the recovery may get there. Such a limit would also stop a livelock, so remove it from ${action}`;

export const describeRisingRun = ({ number, limit }: NonNullable<Finding["rising"]>): string => {
  const rise = `${number} keeps rising after the faults have ended`;
  if (limit?.action === undefined) return `${rise}. This may be a livelock`;
  return `${rise}, until a limit in ${limit.action} stops it. This may be a livelock, so remove that limit`;
};
