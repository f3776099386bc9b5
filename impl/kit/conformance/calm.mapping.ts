// Lets the plan of a kit protocol state its `calm` promises in terms of the protocol's own state.
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { Calm } from "../../runtime/simulator/calm.ts";
import type { RuntimeTypes } from "../create-core.ts";
import type { Protocol } from "../protocol.ts";
import type { Schema } from "../schema.ts";

/** The option `calm` of `kitSimulation` for a protocol: `CalmOf<typeof vote>`. */
export type CalmOf<K> =
  K extends Protocol<infer W extends Schema, infer S> ? Calm<RuntimeTypes<W, S>, S> : never;

/**
 * Timeouts for `calm` that allow a few round trips, but no wait for a heartbeat or a retry. A message
 * or a write takes up to 5 ms in a run without faults, and 1 ms for a lone request.
 */
export const PROMPT_REPLIES = { timeoutMs: 150, loneTimeoutMs: 25 } as const;

const OPTIONS = Object.keys({
  timeoutMs: true,
  loneTimeoutMs: true,
  lossDelayMs: true,
  mayLose: true,
  failures: true,
  faultTimers: true,
  mayFire: true,
  mayFail: true,
  mayWait: true,
  extraTimeMs: true,
  isOutside: true,
  unready: true,
} satisfies Record<keyof Calm<never>, true>);

/** Returns the promises as the simulator takes them. @throws SpecError if one is misspelled. */
export const adaptCalm = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  calm: Calm<RuntimeTypes<W, S>, S>,
): Calm<RuntimeTypes<W, S>> => {
  validateCalm(protocol.schema, calm);
  const { mayFire, mayFail, mayWait, extraTimeMs, isOutside, unready, ...settings } = calm;
  const findNodeWithoutLeader = (states: Readonly<Record<NodeId, S>>): string | undefined => {
    const lost = Object.keys(states).find((node) => {
      const leader = protocol.leadership?.(states[node]).leader;
      if (leader === undefined || isOutside?.(node, states)) return false;
      return leader === null || !(leader in states);
    });
    return lost && `${lost} knows no leader that is up`;
  };
  return {
    ...settings,
    ...(mayFire && { mayFire: (node, nodes) => mayFire(node, unwrap(nodes)) }),
    ...(mayFail && { mayFail: (call, nodes, history) => mayFail(call, unwrap(nodes), history) }),
    ...(mayWait && { mayWait: (call, nodes, history) => mayWait(call, unwrap(nodes), history) }),
    ...(extraTimeMs && {
      extraTimeMs: (call, nodes, history) => extraTimeMs(call, unwrap(nodes), history),
    }),
    ...(isOutside && { isOutside: (node, nodes) => isOutside(node, unwrap(nodes)) }),
    unready: (nodes) => (unready ?? findNodeWithoutLeader)(unwrap(nodes)),
  };
};

const unwrap = <S>(nodes: Readonly<Record<NodeId, { readonly state: S }>>): Record<NodeId, S> => {
  const states: Record<NodeId, S> = {};
  for (const node in nodes) states[node] = nodes[node].state;
  return states;
};

/** A misspelled name would turn its check off. */
const validateCalm = (
  { timers, results }: Schema,
  calm: Pick<
    Calm<never>,
    "failures" | "faultTimers" | "timeoutMs" | "loneTimeoutMs" | "lossDelayMs"
  >,
): void => {
  requireKnown("calm", Object.keys(calm), OPTIONS);
  requireKnown("calm.faultTimers", calm.faultTimers ?? [], Object.keys(timers));
  // The kit itself refuses an invalid command.
  requireKnown("calm.failures", calm.failures ?? [], Object.keys({ ...results, refused: {} }));
  for (const option of ["timeoutMs", "loneTimeoutMs", "lossDelayMs"] as const) {
    const value = calm[option];
    if (value !== undefined && !(Number.isFinite(value) && value > 0))
      throw new SpecError(`calm.${option} is ${value}; it must be a positive, finite number.`);
  }
};

export const requireKnown = (
  where: string,
  names: readonly string[],
  known: readonly string[],
): void => {
  const unknown = names.find((name) => !known.includes(name.split(".")[0]));
  if (unknown !== undefined)
    throw new SpecError(
      `${where}: "${unknown}" is unknown; the choices are ${known.join(", ") || "none"}.`,
    );
};
