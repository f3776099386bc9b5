import { describe } from "vitest";
import { type MultiLeaderState, multiLeader } from "../../../impl/replication/multi-leader.ts";
import type { Chooser } from "../../../impl/runtime/simulator/tape.ts";
import { conformance } from "../kit/conformance.ts";

type Words = typeof multiLeader.schema;
const { serve, receive } = multiLeader;
type Serve = Exclude<typeof serve, (...args: never) => unknown>;

/** Of keys that clients write without having read them, every version stays. */
const wrong = (states: readonly MultiLeaderState[]): string | undefined => {
  for (const { keys } of states)
    for (const held of Object.values(keys)) {
      const { seen, versions } = held.unread ?? { seen: {}, versions: [] };
      const written = Object.values(seen).reduce((sum, count) => sum + count, 0);
      if (written !== versions.length)
        return `of ${written} concurrent writes ${versions.length} are kept`;
    }
  return undefined;
};

const contentOf = ({ keys }: MultiLeaderState): string =>
  JSON.stringify(
    Object.values(keys)
      .flatMap((some) => Object.entries(some))
      .sort(([one], [other]) => (one < other ? -1 : 1)),
  );
const unsettled = (states: readonly MultiLeaderState[]): string | undefined =>
  new Set(states.map(contentOf)).size === 1 ? undefined : "nodes hold different versions";

/** Of the key `k`. */
const valuesOf = (state: MultiLeaderState | undefined): string =>
  Object.values(state?.keys ?? {})
    .flatMap(({ k }) => k.versions.map(({ value }) => value))
    .join();

const anyOf = (draw: Chooser, count: number) => {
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

// Nodes may answer differently at any time. `wrong` says what must hold, and `unsettled` that they agree at last.
const model = {
  initial: null,
  apply: () => ({ state: null, result: { type: "" } }),
  open: ["values"],
  partOf: () => "",
};

conformance<Words, MultiLeaderState, null>(multiLeader, {
  ...{ model, wrong, unsettled },
  explored: {
    "2 nodes, two concurrent writes": {
      ...{ nodes: 2, timers: 1, states: 2002 },
      requests: [
        [0, { type: "put", key: "unread", value: "a", seen: {} }],
        [1, { type: "put", key: "unread", value: "b", seen: {} }],
      ],
    },
  },
  simulated: { nodes: 3, seeds: 10, next: anyOf },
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
          run.require(`${node} holds both`, valuesOf(run.stateOf(node)) === "milk,eggs");
      },
    },
  },
  mutants: {
    "a write replaces what its client has not read": {
      mistake: {
        serve: {
          put: (node, { seen: _, ...command }, request) =>
            (serve as Serve).put(node, command, request),
        },
      },
      foundBy: "simulated",
    },
    "a node takes what another holds in place of its own": {
      mistake: { receive: { Held: (node, message) => node.append(message) } },
      foundBy: "two concurrent carts are kept",
    },
    "what a comparison finds is not sent": {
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
  conformance<Words, MultiLeaderState, null>(multiLeader, {
    ...{ model, unsettled, config: { conflicts: "last-writer-wins" } },
    explored: {
      "1 node": { nodes: 1, states: 3, requests: [[0, { type: "put", key: "k", value: "a" }]] },
    },
    simulated: { nodes: 3, seeds: 10, next: anyOf },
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
            run.require(`${node} holds the later write`, valuesOf(run.stateOf(node)) === "later");
        },
      },
    },
    mutants: {},
  });
});
