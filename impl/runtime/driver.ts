// A driver binds a core to the configurations of its nodes. The checked driver also verifies that
// the core is pure.
import { ContractError } from "./contract.ts";
import type { Core, Durable, Input, NodeId, Protocol, Step } from "./core.ts";
import type { Configs } from "./host.ts";
import { canonicalText, deepFreeze, isDeepEqual } from "./plain-data.ts";

/** The interface through which a host calls its core. */
export interface Driver<P extends Protocol> {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  boot(node: NodeId, disk: Durable<P>): Step<P>;
  step(node: NodeId, state: P["state"], input: Input<P>): Step<P>;
}

/** Creates a driver that trusts the core to be pure. */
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
 * Creates a driver that calls the core twice with frozen arguments and compares the results. Its
 * methods throw a ContractError if the core modifies its arguments, depends on anything else, or
 * returns something other than plain data. The result is frozen too.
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
  call: "boot" | Input<P>,
  run: () => Step<P>,
): Step<P> => {
  const [first, second] = [callFrozen(core, node, call, run), callFrozen(core, node, call, run)];
  if (!isDeepEqual(first, second)) {
    const [a, b] = [formatStep(core, node, call, first), formatStep(core, node, call, second)];
    const hint = "a core must not depend on the clock, randomness or outside variables";
    throw new ContractError(
      core.name,
      node,
      `${describeCall(call)} gave two results for the same arguments, ${a} and ${b}; ${hint}`,
    );
  }
  return deepFreeze(first);
};

const callFrozen = <P extends Protocol>(
  core: Core<P>,
  node: NodeId,
  call: "boot" | Input<P>,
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
    const hint = "edit the state with immer's produce instead";
    throw new ContractError(
      core.name,
      node,
      `${describeCall(call)} modified its arguments (${error.message}); ${hint}`,
    );
  }
};

const formatStep = <P extends Protocol>(
  core: Core<P>,
  node: NodeId,
  call: "boot" | Input<P>,
  step: Step<P>,
): string => {
  try {
    return canonicalText(step);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new ContractError(
      core.name,
      node,
      `${describeCall(call)} returned a value that is not plain data: ${error.message}`,
    );
  }
};

const describeCall = (call: "boot" | Input<Protocol>): string =>
  call === "boot" ? call : `step on ${canonicalText(call)}`;
