// Turns a protocol's cores, clients, network and disks into a transition system, so that the
// checker can explore every interleaving within given bounds.
//
// successors.ts generates the transitions between the states of state.ts. host-cache.ts memoizes
// each node's steps, and interner.ts supplies the short names from which state keys are built.
import type { Protocol } from "../core.ts";
import { createCheckedDriver, createDirectDriver } from "../driver.ts";
import type { SystemOptions, SystemTransition } from "./options.ts";
import type { SystemState } from "./state.ts";
import { Successors } from "./successors.ts";

/**
 * A transition system, as the checker expects it. States are frozen plain data with sorted
 * multisets, so equal states have equal fields. Keys are comparable only within one system.
 */
export interface System<P extends Protocol> {
  /** Returns the one state in which all nodes have booted from empty disks. */
  initial(): Iterable<SystemState<P>>;
  /** A state that is out of bounds has no successors. */
  successors(state: SystemState<P>): Iterable<SystemTransition<P>>;
  key(state: SystemState<P>): string;
  /**
   * Returns the bound that a state exceeds: `inFlight` or a name in `within`. A search must count
   * such a state as cut off, not as explored.
   */
  beyond(state: SystemState<P>): string | undefined;
}

/**
 * Creates the transition system of a protocol.
 *
 * While a core waits for a choice, only that choice or that node's crash can occur. The other nodes
 * therefore see the request for a choice and its answer as one step.
 * @throws RangeError if the options are invalid. Exploring the system throws a ContractError if the
 * core breaks its contract.
 */
export const createSystem = <P extends Protocol>(options: SystemOptions<P>): System<P> => {
  validateOptions(options);
  const driver = (options.unchecked ? createDirectDriver : createCheckedDriver)(
    options.core,
    options.nodes,
  );
  const steps = new Successors(options, driver);
  const bounds = Object.entries(options.within ?? {});
  const { inFlight = Number.POSITIVE_INFINITY } = options;
  const beyond = (state: SystemState<P>) =>
    state.network.length > inFlight ? "inFlight" : bounds.find(([, holds]) => !holds(state))?.[0];
  return {
    initial: () => [steps.initial()],
    successors: (state) => (beyond(state) === undefined ? steps.from(state) : []),
    key: (state) => steps.key(state),
    beyond,
  };
};

const validateOptions = <P extends Protocol>(options: SystemOptions<P>): void => {
  const nodes = Object.keys(options.nodes);
  if (nodes.length === 0)
    throw new RangeError("A system needs at least one node: `nodes` is empty.");
  for (const bound of [
    "crashes",
    "losses",
    "duplicates",
    "timers",
    "inFlight",
    "copies",
  ] as const) {
    const value = options[bound] ?? 0;
    if (!(value >= 0)) throw new RangeError(`\`${bound}\` is ${value}; it must be 0 or more.`);
  }
  const seen = new Set<string>();
  for (const { session, seq, to } of options.requests ?? []) {
    const unknownNode = [to].flat().find((node) => !nodes.includes(node));
    if (unknownNode !== undefined)
      throw new RangeError(
        `Request ${seq} of session "${session}" goes to "${unknownNode}"; the nodes are ${nodes.join(", ")}.`,
      );
    if (seen.has(`${session}\n${seq}`))
      throw new RangeError(`Request ${seq} of session "${session}" is listed twice.`);
    seen.add(`${session}\n${seq}`);
  }
};
