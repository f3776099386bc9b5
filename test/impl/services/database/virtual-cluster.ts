// The real database in memory: its nodes in the simulator's virtual time, with faults drawn from a seed, and the real client.

import { resolveConfig } from "../../../../impl/kit/config.ts";
import { nameNodes } from "../../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { createLiveCore, type RuntimeTypes } from "../../../../impl/kit/create-core.ts";
import { createDirectDriver } from "../../../../impl/runtime/driver.ts";
import { AsyncClients } from "../../../../impl/runtime/simulator/async-clients.ts";
import {
  drawRates,
  type Faults,
  noFaults,
  resolveFaults,
} from "../../../../impl/runtime/simulator/faults.ts";
import { Nemesis } from "../../../../impl/runtime/simulator/nemesis.ts";
import { SimulatedNetwork } from "../../../../impl/runtime/simulator/network.ts";
import { SimulatedNode } from "../../../../impl/runtime/simulator/simulated-node.ts";
import { createStatistics } from "../../../../impl/runtime/simulator/simulation.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import { World } from "../../../../impl/runtime/simulator/world.ts";
import { createGroupClient } from "../../../../impl/services/database/client/group-client.ts";
import { openDatabase } from "../../../../impl/services/database/client/open.ts";
import type { Timing } from "../../../../impl/services/database/client/timing.ts";
import { database } from "../../../../impl/services/database/database.ts";
import type { Isolation } from "../../../../impl/services/database/directory.ts";
import type { Client, Cluster } from "./cluster.ts";

// biome-ignore lint/suspicious/noExplicitAny: the database's schema is built from those of its groups.
type P = RuntimeTypes<any, any>;

export interface VirtualOptions {
  readonly seed: number;
  readonly isolation: Isolation;
  readonly protocol?: typeof database;
  /** The number of nodes (default: 3). */
  readonly size?: number;
  readonly faults?: Partial<Faults>;
  /** The commands that each group keeps for nodes that lag. */
  readonly keep?: number;
  /** The records by which a node's log may outgrow its checkpoint. */
  readonly slack?: number;
}

export interface VirtualClient extends Client {
  /** Sends no heartbeats until `run` is done, like a process that stalls. */
  withoutHeartbeats(run: () => Promise<unknown>): Promise<void>;
}

export interface VirtualCluster extends Cluster {
  client(session?: string): VirtualClient;
  /** Each node's current state and disk. */
  readonly nodes: World<P>["nodes"];
}

/** A run that takes longer counts as stuck. With a crash every second, some take over 200 seconds. */
const MAX_RUN_MS = 1_000_000;

export const virtualCluster = ({
  seed,
  isolation,
  protocol = database,
  size = 3,
  faults,
  keep = 50,
  slack = 300,
}: VirtualOptions): VirtualCluster => {
  const nodes = nameNodes(size);
  const tape = new Tape({ seed });
  const config = resolveConfig(protocol, { nodes, isolation, keep });
  const driver = createDirectDriver<P>(
    createLiveCore(protocol, { slack }) as never,
    Object.fromEntries(nodes.map((node) => [node, config])),
  );
  const rates = faults === undefined ? noFaults : drawRates(tape, resolveFaults(faults));
  const world = new World<P>(driver, tape, rates, createStatistics(), 50_000_000, undefined);
  const machines = Object.fromEntries(nodes.map((node) => [node, new SimulatedNode(world, node)]));
  const network = new SimulatedNetwork(world, machines, 0);
  const booted = Object.values(machines).map((machine) => machine.boot());
  world.begin();
  for (const finishBoot of booted) finishBoot();
  const nemesis = faults && new Nemesis(world, network, Object.values(machines));

  const realClients = new AsyncClients(world, machines);
  const { time } = realClients;

  let clients = 0;
  const client = (session = `client ${clients++}`): VirtualClient => {
    let isStalled = false;
    const { request, die } = realClients.connect(session);
    const own: Timing = {
      ...time,
      every: (milliseconds, run) => time.every(milliseconds, () => !isStalled && run()),
    };
    const groupClient = createGroupClient(request);
    return {
      ...openDatabase(groupClient, { close: async () => undefined, time: own }),
      die,
      withoutHeartbeats: async (run) => {
        isStalled = true;
        await run();
        isStalled = false;
      },
    };
  };

  const until = async <T>(done: Promise<T>): Promise<T> => {
    if (await realClients.runUntil(done, MAX_RUN_MS)) return done;
    const asked = world.ledger.requests
      .slice(-10)
      .map(({ session, command }) => `${session}: ${JSON.stringify(command)}`);
    throw new Error(
      `no end after ${MAX_RUN_MS} virtual milliseconds; asked and not answered:\n${asked.join("\n")}`,
    );
  };
  const heal = async (): Promise<void> => {
    world.rates = noFaults;
    nemesis?.heal();
  };
  return { draw: tape, time, client, until, heal, nodes: world.nodes };
};
