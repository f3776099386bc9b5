// Implements `world.nodes`, which tests the nodes of a protocol against their design.
//
// node-group.ts runs the nodes, with node-crashes.ts and node-store.ts. design-link.ts turns what
// they do into steps for the message follower of conform/messages/. design.ts has what it needs to
// know about the spec. design-failures.ts, ignored-messages.ts and ordered-messages.ts report what
// does not fit, and design-coverage.ts what was not compared.

import type { Nodes, NodesOptions, RunningNode } from "../node-types.ts";
import { getSimulation } from "../run/create-world.ts";
import { describeValue } from "../run/describe-value.ts";
import { describeError } from "../run/observer.ts";
import type { Simulation } from "../run/simulation.ts";
import { runOutside } from "../sandbox/host.ts";
import type { World } from "../world.ts";
import { Design } from "./design.ts";
import { NodeGroup } from "./node-group.ts";
import { validateNodesOptions } from "./node-options.ts";

const loadDesign = <Node, Store>(
  simulation: Simulation,
  options: NodesOptions<Node, Store>,
): Design | undefined => {
  try {
    validateNodesOptions(options as NodesOptions<unknown, unknown>);
    const { design, names } = options;
    return design && runOutside(() => new Design(design, names));
  } catch (error) {
    return simulation.rejectUsage(`world.nodes: ${describeError(error)}`);
  }
};

export const startNodes = <Node extends RunningNode, Store extends object>(
  world: World,
  options: NodesOptions<Node, Store>,
): Nodes<Node> => {
  const simulation = getSimulation(world);
  if (simulation.hasNodes)
    simulation.rejectUsage("world.nodes: call it only once, with the names of all nodes.");
  if (simulation.options.histories !== undefined)
    simulation.rejectUsage("world.nodes does not work with the option reduce. Leave that out.");
  const design = loadDesign(simulation, options);
  simulation.hasNodes = true;
  const totals = (simulation.coverage.nodes ??= {
    design: undefined,
    comparedSteps: 0,
    deferredSteps: 0,
    hasCheckedProgress: false,
    uncheckedInvariants: new Map(),
    notChecked: new Set(),
  });
  simulation.coverage.listAssumption("a node's store keeps the order of calls, and never fails");
  const group = new NodeGroup(world, simulation, options, design);

  const eventually = (name: string, holds: () => boolean, ms: number): Promise<void> => {
    if (typeof name !== "string" || typeof holds !== "function" || !(ms >= 0))
      simulation.rejectUsage("nodes.eventually needs a name, a function and a duration in ms.");
    const at = simulation.locate();
    simulation.faultsEndStep ??= simulation.step;
    simulation.isolated.clear();
    simulation.addNote("the faults end");
    totals.hasCheckedProgress = true;
    group.link?.noteEndOfFaults();
    return world.settled(ms).then(() => {
      const value: unknown = holds();
      if (value === true) return;
      if (value !== false) {
        const found = value instanceof Promise ? "a promise" : describeValue(value);
        const message = `nodes.eventually: ${name} must return true or false, but it returned ${found}.`;
        simulation.fail({ kind: "invalid", message }, at);
        return;
      }
      // A stall that comes from messages in the wrong order is better reported as that.
      group.link?.checkOrder();
      const down = options.names.filter((node) => simulation.getActor(node).isDead);
      const lines = [
        `stalled: ${name} is false ${ms} ms after the faults end`,
        ...down.map((node) => `${node} stays down`),
        ...(group.link?.explainStall() ?? []),
      ];
      simulation.fail({ kind: "violated", property: name, message: lines.join("\n") }, at);
    });
  };

  return { running: group.running, request: (name, work) => group.request(name, work), eventually };
};
