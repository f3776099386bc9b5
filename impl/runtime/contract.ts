import type { Effect, Lsn, NodeId, Protocol } from "./core.ts";
import type { Choice } from "./host.ts";

/** A core did what its contract forbids: a mistake in the protocol's code, never the consequence of a fault. */
export class ContractError extends Error {
  override readonly name = "ContractError";
  readonly core: string;
  readonly node: NodeId;

  constructor(core: string, node: NodeId, what: string) {
    super(`${core}, node ${node}: ${what}`);
    this.core = core;
    this.node = node;
  }
}

/** What a host knows when a core wants something. */
export interface EffectContext {
  readonly core: string;
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  /** The last record that was appended. */
  readonly last: Lsn;
  /** The question of the same step that is not answered yet. */
  readonly choice: Choice | undefined;
}

/** @throws ContractError for an effect that makes no sense. */
export const validateEffect = <P extends Protocol>(
  effect: Effect<P>,
  standing: EffectContext,
): void => {
  const why = findEffectError(effect, standing);
  if (why !== undefined)
    throw new ContractError(standing.core, standing.self, `the effect \`${effect.kind}\` ${why}.`);
};

const findEffectError = <P extends Protocol>(
  effect: Effect<P>,
  { nodes, last, choice }: EffectContext,
): string | undefined => {
  switch (effect.kind) {
    case "append":
      if (effect.lsn !== last + 1)
        return `numbers its records from ${effect.lsn}, but the log goes on at ${last + 1}`;
      return effect.records.length === 0 ? "appends no record; leave the effect out" : undefined;
    case "send":
      if (!nodes.includes(effect.to))
        return `goes to "${effect.to}", who is none of the nodes ${nodes.join(", ")}`;
      return findAfterError(effect.after, last);
    case "reply":
      return findAfterError(effect.after, last);
    case "discard":
      if (!(effect.upTo <= effect.after))
        return `discards up to ${effect.upTo}, beyond its \`after\` ${effect.after}, where it stands again`;
      return findAfterError(effect.after, last);
    case "setTimer": {
      const [least, most] = effect.milliseconds;
      if (least >= 0 && most >= least && most < Number.POSITIVE_INFINITY) return undefined;
      return `has the interval ${least} to ${most}; it must be finite, ascending and not negative`;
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
      return "is of no known kind";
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
    `the effect \`reply\` answers request ${seq} of session "${session}", which nobody made.`,
  );
