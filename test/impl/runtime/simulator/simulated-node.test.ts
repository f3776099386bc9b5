import { expect, test } from "vitest";
import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import { createLiveCore } from "../../../../impl/kit/create-core.ts";
import { createDirectDriver } from "../../../../impl/runtime/driver.ts";
import { noFaults } from "../../../../impl/runtime/simulator/faults.ts";
import { SimulatedNode } from "../../../../impl/runtime/simulator/simulated-node.ts";
import { createStatistics } from "../../../../impl/runtime/simulator/simulation.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import { World } from "../../../../impl/runtime/simulator/world.ts";

test("a node that is held down stays down, but its replacement restarts after a crash", () => {
  const core = createLiveCore(casPaxos);
  const config = resolveConfig(casPaxos, { nodes: ["a", "b", "c"] });
  const driver = createDirectDriver(core, { a: config, b: config, c: config });
  const tape = new Tape({ seed: 1 });
  const world = new World(driver, tape, noFaults, createStatistics(), 1_000, undefined);
  const node = new SimulatedNode(world, "a");
  node.boot();

  node.holdDown();
  while (world.agenda.advance(2_000));
  expect(node.isUp).toBe(false);

  node.replace(core.replacing!(1));
  node.crash();
  while (world.agenda.advance(4_000));
  expect(node.isUp).toBe(true);
});
