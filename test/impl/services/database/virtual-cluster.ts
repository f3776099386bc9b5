// The real database in memory: its nodes in the simulator's virtual time, with faults drawn from a seed, and the real client.

import { resolveConfig } from "../../../../impl/kit/config.ts";
import { nameNodes } from "../../../../impl/kit/conformance-plan.mapping.ts";
import { createLiveCore, type RuntimeTypes } from "../../../../impl/kit/create-core.ts";
import { createDirectDriver } from "../../../../impl/runtime/driver.ts";
import {
  drawRates,
  type Faults,
  noFaults,
  resolveFaults,
} from "../../../../impl/runtime/simulator/faults.ts";
import { Nemesis } from "../../../../impl/runtime/simulator/nemesis.ts";
import { SimulatedNetwork } from "../../../../impl/runtime/simulator/network.ts";
import { SimulatedNode } from "../../../../impl/runtime/simulator/simulated-node.ts";
import { createStatistics, type Observer } from "../../../../impl/runtime/simulator/simulation.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import { World } from "../../../../impl/runtime/simulator/world.ts";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import type { GroupClient } from "../../../../impl/services/database/client/group-client.ts";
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
  /** Lets a test watch or change what the client with this session sends to the groups. */
  readonly intercept?: (groups: GroupClient, session: string) => GroupClient;
  readonly faults?: Partial<Faults>;
  /** Sees every step of the nodes. */
  readonly observer?: Observer<P>;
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

/** Virtual milliseconds after which a client asks another node, and after which it gives up. */
const [RETRY_MS, TIMEOUT_MS] = [2_000, 10_000];
/** A run that takes longer counts as stuck. With a crash every second, some take over 200 seconds. */
const MAX_RUN_MS = 1_000_000;

export const virtualCluster = ({
  seed,
  isolation,
  protocol = database,
  size = 3,
  intercept = (groups) => groups,
  faults,
  observer,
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
  const world = new World<P>(driver, tape, rates, createStatistics(), 50_000_000, observer);
  const { agenda } = world;
  const machines = Object.fromEntries(nodes.map((node) => [node, new SimulatedNode(world, node)]));
  const network = new SimulatedNetwork(world, machines, 0);
  const booted = Object.values(machines).map((machine) => machine.boot());
  world.begin();
  for (const finishBoot of booted) finishBoot();
  const nemesis = faults && new Nemesis(world, network, Object.values(machines));

  /** True after a client's promise settles. Its callbacks must run before time advances. */
  let hasPendingCallbacks = true;
  const after = (milliseconds: number, run: () => void): void =>
    agenda.after(milliseconds, () => {
      hasPendingCallbacks = true;
      run();
    });
  const time: Timing = {
    now: () => agenda.now,
    sleep: (milliseconds) => new Promise((resolve) => after(milliseconds, resolve)),
    every: (milliseconds, run) => {
      let isOver = false;
      const next = (): void =>
        after(milliseconds, () => {
          if (isOver) return;
          run();
          next();
        });
      next();
      return () => {
        isOver = true;
      };
    },
    random: () => tape.choose(0x1_0000_0000) / 0x1_0000_0000,
  };

  const waiting = new Map<string, (result: unknown) => void>();
  world.onReply = (session, seq) => {
    const name = `${session} ${seq}`;
    const resolve = waiting.get(name);
    waiting.delete(name);
    hasPendingCallbacks = true;
    resolve?.(world.ledger.replies.at(-1)?.result);
  };

  let clients = 0;
  const client = (session = `client ${clients++}`): VirtualClient => {
    let isDead = false;
    let isStalled = false;
    let last = 0;
    let at = tape.choose(nodes.length);
    const request = (command: unknown): Promise<unknown> =>
      new Promise((resolve, reject) => {
        if (isDead) return;
        const seq = ++last;
        const name = `${session} ${seq}`;
        const asked = { session, seq, command: structuredClone(command) as never };
        waiting.set(name, (result) => !isDead && resolve(structuredClone(result)));
        const send = (): void => {
          if (isDead || !waiting.has(name)) return;
          const machine = machines[nodes[at]];
          const isAvailable = machine.isUp && machine.pause === 0;
          if (!isAvailable) at = (at + 1) % nodes.length;
          agenda.after(isAvailable ? RETRY_MS : 20, () => {
            if (isAvailable && waiting.has(name)) at = (at + 1) % nodes.length;
            send();
          });
          if (!isAvailable) return;
          world.ledger.asked(asked);
          machine.take({ kind: "request", ...asked });
        };
        send();
        after(TIMEOUT_MS, () => {
          if (waiting.delete(name) && !isDead)
            reject(new RequestFailed(seq, "unknown", "no answer"));
        });
      });
    const own: Timing = {
      ...time,
      every: (milliseconds, run) => time.every(milliseconds, () => !isDead && !isStalled && run()),
    };
    const groupClient = intercept(createGroupClient(request), session);
    return {
      ...openDatabase(groupClient, { close: async () => undefined, time: own }),
      die: () => {
        isDead = true;
      },
      withoutHeartbeats: async (run) => {
        isStalled = true;
        await run();
        isStalled = false;
      },
    };
  };

  const until = async <T>(done: Promise<T>): Promise<T> => {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    done.then(end, end);
    while (!isOver) {
      if (hasPendingCallbacks) await new Promise(setImmediate);
      hasPendingCallbacks = false;
      if (!isOver && !agenda.advance(MAX_RUN_MS)) {
        const asked = world.ledger.requests
          .slice(-10)
          .map(({ session, command }) => `${session}: ${JSON.stringify(command)}`);
        throw new Error(
          `no end after ${MAX_RUN_MS} virtual milliseconds; asked and not answered:\n${asked.join("\n")}`,
        );
      }
    }
    return done;
  };
  const heal = async (): Promise<void> => {
    world.rates = noFaults;
    nemesis?.heal();
  };
  return { draw: tape, time, client, until, heal, nodes: world.nodes };
};
