// Checks that the nodes of multi-leader replication converge, and keep concurrent writes unless the
// last writer wins.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`. Once the faults stop,
//   `unsettled` must eventually report nothing.
// - `scripted` takes fixed steps. `ask(i)` sends request i. `settle` delivers all messages among
//   the given nodes.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command]. `timers` limits the timeouts in a run.
import { describe } from "vitest";
import { type MultiLeaderState, multiLeader } from "../../../impl/replication/multi-leader.ts";
import type { Chooser } from "../../../impl/runtime/simulator/tape.ts";
import { conformance } from "../kit/conformance.ts";

type Schema = typeof multiLeader.schema;
const { serve, receive } = multiLeader;
type Serve = Exclude<typeof serve, (...args: never) => unknown>;

/** Clients write the key "unread" without reading it, so all its versions must be kept. */
const findViolation = (states: readonly MultiLeaderState[]): string | undefined => {
  for (const { keys } of states)
    for (const bucket of Object.values(keys)) {
      const { seen, versions } = bucket.unread ?? { seen: {}, versions: [] };
      const written = Object.values(seen).reduce((sum, count) => sum + count, 0);
      if (written !== versions.length)
        return `of ${written} concurrent writes ${versions.length} are kept`;
    }
  return undefined;
};

const serializeKeys = ({ keys }: MultiLeaderState): string =>
  JSON.stringify(
    Object.values(keys)
      .flatMap((bucket) => Object.entries(bucket))
      .sort(([one], [other]) => (one < other ? -1 : 1)),
  );
const unsettled = (states: readonly MultiLeaderState[]): string | undefined =>
  new Set(states.map(serializeKeys)).size === 1 ? undefined : "nodes hold different versions";

/** Lists the values of the key `k`. */
const formatValues = (state: MultiLeaderState | undefined): string =>
  Object.values(state?.keys ?? {})
    .flatMap(({ k }) => k.versions.map(({ value }) => value))
    .join();

const drawCommand = (draw: Chooser, count: number) => {
  const value = `v${count}`;
  const key = `k${draw.choose(2)}`;
  const commands = [
    { type: "get", key },
    { type: "put", key, value, now: draw.choose(100) },
    { type: "delete", key },
    { type: "put", key: "unread", value, seen: {} },
  ] as const;
  return commands[draw.choose(commands.length)];
};

// Reads are not linearizable, so this model accepts any result. The nodes must converge instead.
const model = {
  initial: null,
  apply: () => ({ state: null, result: { type: "" } }),
  open: ["values"],
  partOf: () => "",
};

conformance<Schema, MultiLeaderState, null>(multiLeader, {
  model,
  findViolation,
  unsettled,
  explored: {
    "2 nodes, two concurrent writes": {
      nodes: 2,
      timers: 1,
      states: 2002,
      requests: [
        [0, { type: "put", key: "unread", value: "a", seen: {} }],
        [1, { type: "put", key: "unread", value: "b", seen: {} }],
      ],
    },
  },
  simulated: { nodes: 3, seeds: 10, next: drawCommand },
  scripted: {
    "two concurrent carts are kept": {
      nodes: 2,
      requests: [
        ["a", { type: "put", key: "k", value: "milk" }],
        ["b", { type: "put", key: "k", value: "eggs" }],
      ],
      script: (run) => {
        run.ask(0);
        run.ask(1);
        run.settle(["a", "b"]);
        for (const node of ["a", "b"])
          run.require(`${node} holds both`, formatValues(run.stateOf(node)) === "milk,eggs");
      },
    },
  },
  mutants: {
    "a write replaces versions that its client has not read": {
      mistake: {
        serve: {
          put: (node, { seen: _, ...command }, request) =>
            (serve as Serve).put(node, command, request),
        },
      },
      foundBy: "simulated",
    },
    "received versions replace the local ones": {
      mistake: { receive: { Held: (node, message) => node.append(message) } },
      foundBy: "two concurrent carts are kept",
    },
    "anti-entropy sends no missing versions": {
      mistake: {
        receive: {
          Seen: () => undefined,
          Held: (node, message, from) => receive.Held(node, message, from),
        },
      },
      foundBy: "simulated",
    },
  },
});

describe("last writer wins", () => {
  conformance<Schema, MultiLeaderState, null>(multiLeader, {
    model,
    unsettled,
    config: { conflicts: "last-writer-wins" },
    explored: {
      "1 node": { nodes: 1, states: 3, requests: [[0, { type: "put", key: "k", value: "a" }]] },
    },
    simulated: { nodes: 3, seeds: 10, next: drawCommand },
    scripted: {
      "one of two concurrent writes is lost": {
        nodes: 2,
        requests: [
          ["a", { type: "put", key: "k", value: "earlier", now: 1 }],
          ["b", { type: "put", key: "k", value: "later", now: 2 }],
        ],
        script: (run) => {
          run.ask(0);
          run.ask(1);
          run.settle(["a", "b"]);
          for (const node of ["a", "b"])
            run.require(
              `${node} holds the later write`,
              formatValues(run.stateOf(node)) === "later",
            );
        },
      },
    },
    mutants: {},
  });
});
