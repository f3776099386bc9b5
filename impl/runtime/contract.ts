// The rules that a core's effects must follow. The transition system, the simulator and the server
// all check them here.
import type { Effect, Lsn, NodeId, Protocol } from "./core.ts";
import type { Choice } from "./host.ts";

/** A core broke its contract. This is always a bug in the protocol, never the result of a fault. */
export class ContractError extends Error {
  override readonly name = "ContractError";
  readonly core: string;
  readonly node: NodeId;

  constructor(core: string, node: NodeId, problem: string) {
    super(`${core}, node ${node}: ${problem}`);
    this.core = core;
    this.node = node;
  }
}

/** The facts about a node that are needed to validate an effect. */
export interface EffectContext {
  readonly core: string;
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  /** The number of the last appended record. */
  readonly last: Lsn;
  /** An earlier choice of the same step that is still unanswered. */
  readonly choice: Choice | undefined;
}

/** @throws ContractError if the effect is invalid. */
export const validateEffect = <P extends Protocol>(
  effect: Effect<P>,
  context: EffectContext,
): void => {
  const why = findEffectError(effect, context);
  if (why !== undefined)
    throw new ContractError(context.core, context.self, `the effect \`${effect.kind}\` ${why}.`);
};

const findEffectError = <P extends Protocol>(
  effect: Effect<P>,
  { nodes, last, choice }: EffectContext,
): string | undefined => {
  switch (effect.kind) {
    case "append":
      if (effect.lsn !== last + 1)
        return `numbers its records from ${effect.lsn}, but the next record of the log is ${last + 1}`;
      return effect.records.length === 0 ? "appends no record; leave the effect out" : undefined;
    case "send":
      if (!nodes.includes(effect.to))
        return `is addressed to unknown node "${effect.to}"; the nodes are ${nodes.join(", ")}`;
      return findAfterError(effect.after, last);
    case "reply":
      return findAfterError(effect.after, last);
    case "discard":
      if (!(effect.upTo <= effect.after))
        return `discards records up to ${effect.upTo}, but \`upTo\` must not exceed \`after\`, which is ${effect.after}`;
      return findAfterError(effect.after, last);
    case "setTimer": {
      const [min, max] = effect.milliseconds;
      if (min >= 0 && max >= min && max < Number.POSITIVE_INFINITY) return undefined;
      return `has the interval ${min} to ${max}; it must be finite, ascending and not negative`;
    }
    case "choose":
      if (choice !== undefined)
        return `comes before the choice "${choice.label}" of the same step is answered`;
      if (Number.isInteger(effect.of) && effect.of >= 1) return undefined;
      return `has ${effect.of} possibilities; at least one is needed`;
    case "cancelTimer":
    case "reject":
      return undefined;
    default:
      return "is not a known kind of effect";
  }
};

const findAfterError = (after: Lsn, last: Lsn): string | undefined =>
  after >= 0 && after <= last
    ? undefined
    : `waits for record ${after}, but the last one appended before it is ${last}`;

export const unrequestedReplyError = (
  core: string,
  node: NodeId,
  session: string,
  seq: number,
): ContractError =>
  new ContractError(
    core,
    node,
    `the effect \`reply\` answers request ${seq} of session "${session}", but no client made that request.`,
  );
