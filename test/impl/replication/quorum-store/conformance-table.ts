// The conformance table of the quorum store.

import {
  type QuorumStoreOptions,
  quorumStoreConfig,
} from "../../../../impl/replication/quorum-store/config.ts";
import {
  type Plan,
  quorumStoreMapping,
  type Register,
  registerConstants,
} from "../../../../impl/replication/quorum-store/conformance/register.mapping.ts";
import type { KeyCommand } from "../../../../impl/replication/quorum-store/schema.ts";
import type { Replica } from "../../../../impl/replication/quorum-store/state.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { quorumRegister } from "../../../../specs/replication/quorum-store/quorum-register-faults.ts";
import type { Table } from "../../kit/conformance-types.ts";
import { registerCommand } from "../../kit/register.ts";
import { mappingWithStateView } from "../../kit/state-view.ts";
import { flattenState } from "./flatten-state.ts";
import { get, put } from "./test-node.ts";
import { drawAnyKeyCommand, drawGetOrPut, QUORUMS, SMALL_LIMITS, storeModel } from "./workloads.ts";

/** The commands of one client in order, each with the node that receives it. */
type Client = readonly (readonly [node: string, command: KeyCommand])[];

const client = (node: string, ...commands: KeyCommand[]): Client =>
  commands.map((command) => [node, command]);
const writerAndReader = [client("a", put("x")), client("b", get())];
const READ_ALL = { write: 1, read: 2 };

/** A row that compares all runs with the spec. Background work is off, to keep the search small. */
const follow = (
  nodeCount: number,
  clients: readonly Client[],
  options: Partial<QuorumStoreOptions> = {},
) => {
  const nodes = ["a", "b", "c"].slice(0, nodeCount);
  const config = { readRepair: false, catchUp: false, retry: { times: 0 }, ...options };
  const plan = clients.flatMap((requests, i) =>
    requests.map(([, command], n) => ({ session: `client${i}`, seq: n + 1, command })),
  );
  const constants = registerConstants(quorumStoreConfig({ nodes, ...config }), plan);
  return {
    nodes: nodeCount,
    config,
    clients,
    constants,
    takes: ["clientIsAcknowledged"],
  } as const;
};

/** A write at node a races with a read at node b. */
const race = (nodeCount: number) => {
  const { nodes, config, constants } = follow(nodeCount, writerAndReader, {
    limits: SMALL_LIMITS.limits,
  });
  return {
    nodes,
    config,
    constants,
    requests: [
      [0, put("x")],
      [1, get()],
    ],
  } as const;
};

export const table: Table<
  typeof store.schema,
  Replica,
  string | null,
  ReturnType<typeof registerConstants>,
  Register
> = {
  protocol: store,
  spec: quorumRegister,
  mapping: (target, { nodes, requests }) =>
    mappingWithStateView(quorumStoreMapping(nodes, requests as Plan)(target), flattenState),
  model: storeModel,

  explored: {
    "2 nodes": { ...race(2), states: 120 },
    "2 nodes, one crash": { ...race(2), crashes: 1, states: 916, large: true },
  },

  toured: {
    "3 nodes": { ...race(3), never: ["clientAsksAgain"], steps: [1871, 8623], large: true },
  },

  followed: {
    "one node that crashes": {
      ...follow(1, [client("a", put("x"), put("y")), client("a", get(), get())]),
      crashes: 1,
    },
    "a timeout": { ...follow(2, writerAndReader), timers: 1 },
    "a lost message that is sent again": {
      ...follow(2, writerAndReader, { retry: { times: 1 } }),
      losses: 1,
      timers: 1,
    },
    "a duplicated message": { ...follow(3, [client("a", put("x"))]), duplicates: 1 },
    "write one, read all": { ...follow(2, writerAndReader, READ_ALL), crashes: 1 },
    "write all, read one": { ...follow(2, writerAndReader, { write: 2, read: 1 }), crashes: 1 },
    "two writers": follow(2, [client("a", put("x")), client("b", put("y"))]),
    "two writes in sequence": follow(
      2,
      [client("a", put("x"), put("y")), client("b", get())],
      READ_ALL,
    ),
    "reads before and after a restart": {
      ...follow(2, [client("a", get()), client("b", put("x")), client("a", get())], READ_ALL),
      crashes: 1,
      large: true,
    },
    "catch-up": follow(2, [client("b", put("x"), put("y"))], { ...READ_ALL, catchUp: true }),
    "read repair on 2 nodes": follow(2, writerAndReader, {
      ...READ_ALL,
      writeBack: false,
      readRepair: true,
    }),
    "read repair on 3 nodes": {
      ...follow(3, writerAndReader, { writeBack: false, readRepair: true }),
      large: true,
    },
    "write-back on 3 nodes": { ...follow(3, writerAndReader), large: true },
    "a crash among 3 nodes": { ...follow(3, writerAndReader), crashes: 1, walks: 50 },
  },

  alsoSimulated: {
    "compare-and-set on 3 nodes": {
      nodes: 3,
      config: SMALL_LIMITS,
      seeds: 6,
      next: drawAnyKeyCommand,
    },
    "compare-and-set on 5 nodes": {
      nodes: 5,
      config: SMALL_LIMITS,
      seeds: 2,
      next: drawAnyKeyCommand,
    },
    ...Object.fromEntries(
      QUORUMS.map(({ nodes, write, read }) => [
        `N = ${nodes}, W = ${write}, R = ${read}`,
        {
          nodes,
          config: { ...SMALL_LIMITS, write, read },
          seeds: 2,
          next: drawGetOrPut,
        },
      ]),
    ),
  },

  processes: {
    module: new URL("../../../../impl/replication/quorum-store/store.ts", import.meta.url),
    nodes: 3,
    config: { limits: SMALL_LIMITS.limits },
    next: (draw, count) => registerCommand(draw, count, `k${count % 8}`),
    large: true,
  },

  mutants: {
    "a copy is acknowledged before it is on disk": {
      mistake: { early: ["Stored"] },
      foundBy: "explored",
    },
    "a checkpoint has no copies": {
      mistake: { pages: { page: () => ({ records: [], next: null }) } },
      foundBy: "simulated",
      seed: 20,
    },
  },
};
