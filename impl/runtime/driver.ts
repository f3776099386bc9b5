import { ContractError } from "./contract.ts";
import type { Core, Durable, Input, NodeId, Protocol, Step } from "./core.ts";
import type { Configs } from "./host.ts";
import { canonicalText, deepFreeze, isDeepEqual } from "./plain-data.ts";

/** How a host calls its core. */
export interface Driver<P extends Protocol> {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  boot(node: NodeId, disk: Durable<P>): Step<P>;
  step(node: NodeId, state: P["state"], input: Input<P>): Step<P>;
}

/** Calls the core, and believes it to be pure. */
export const createDirectDriver = <P extends Protocol>(
  core: Core<P>,
  configs: Configs<P>,
): Driver<P> => ({
  name: core.name,
  nodes: Object.keys(configs),
  boot: (node, disk) => core.boot(configs[node], node, disk),
  step: (_, state, input) => core.step(state, input),
});

/**
 * Calls the core twice with frozen arguments, and compares what it returns, which has to be plain data and is frozen too.
 * @throws ContractError when the core changes its arguments, depends on anything but them, or returns more than plain data.
 */
export const createCheckedDriver = <P extends Protocol>(
  core: Core<P>,
  configs: Configs<P>,
): Driver<P> => ({
  name: core.name,
  nodes: Object.keys(configs),
  boot: (node, disk) =>
    callTwice(core, node, "boot", () =>
      core.boot(deepFreeze(configs[node]), node, deepFreeze(disk)),
    ),
  step: (node, state, input) =>
    callTwice(core, node, input, () => core.step(deepFreeze(state), deepFreeze(input))),
});

const callTwice = <P extends Protocol>(
  core: Core<P>,
  node: NodeId,
  what: "boot" | Input<P>,
  run: () => Step<P>,
): Step<P> => {
  const [first, second] = [callFrozen(core, node, what, run), callFrozen(core, node, what, run)];
  if (!isDeepEqual(first, second)) {
    const [a, b] = [formatStep(core, node, what, first), formatStep(core, node, what, second)];
    const hint = "a core may depend on nothing else: no clock, no chance, no variable outside";
    throw new ContractError(
      core.name,
      node,
      `${describeCall(what)} gave two results for the same arguments, ${a} and ${b}; ${hint}`,
    );
  }
  return deepFreeze(first);
};

const callFrozen = <P extends Protocol>(
  core: Core<P>,
  node: NodeId,
  what: "boot" | Input<P>,
  run: () => Step<P>,
): Step<P> => {
  try {
    return run();
  } catch (error) {
    if (
      !(error instanceof TypeError) ||
      !/read only|not extensible|Cannot (delete|define|add)/.test(error.message)
    )
      throw error;
    const hint = "a core leaves its arguments as they are; edit the state with immer's produce";
    throw new ContractError(
      core.name,
      node,
      `${describeCall(what)} changes what it was given (${error.message}); ${hint}`,
    );
  }
};

const formatStep = <P extends Protocol>(
  core: Core<P>,
  node: NodeId,
  what: "boot" | Input<P>,
  step: Step<P>,
): string => {
  try {
    return canonicalText(step);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new ContractError(
      core.name,
      node,
      `${describeCall(what)} returned something else than plain data: ${error.message}`,
    );
  }
};

const describeCall = (what: "boot" | Input<Protocol>): string =>
  what === "boot" ? what : `step on ${canonicalText(what)}`;
