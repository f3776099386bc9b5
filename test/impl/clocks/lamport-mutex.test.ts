// Checks Lamport's mutex for mutual exclusion and progress, and against its spec. Its "letters" are
// numbered messages that are resent until confirmed, and `line` is a node's queue of clients.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`. Once the faults stop,
//   `unsettled` must eventually report nothing.
// - `scripted` takes fixed steps. `ask(i)` sends request i. `settle` delivers all messages among
//   the given nodes.
// - `followed` compares all runs with the spec. `takes` lists the spec actions that must occur.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect. `early` sends those
//   messages without waiting for the disk.
// A request is [node, command]. The model `noObject` accepts any replies. Entries marked `large`
// run only in the long suite.

import { lamportMutexMapping } from "../../../impl/clocks/lamport-mutex.mapping.ts";
import { type LamportMutexState, lamportMutex } from "../../../impl/clocks/lamport-mutex.ts";
import { lamportMutex as spec } from "../../../specs/clocks/lamport-mutex.ts";
import { noObject } from "../kit/no-object.ts";
import { recordedConformance } from "../kit/recorded-conformance.ts";

const acquire = { type: "acquire", owner: "x" } as const;
const release = { type: "release", owner: "x" } as const;
const countHolders = (states: readonly LamportMutexState[]) =>
  states.filter(({ process }) => process.critical).length;
const { receive, apply } = lamportMutex;

/** A faulty handler that skips all letters of a message but the last. */
const deliverOnlyLast: typeof receive.Letters = (node, { letters }, from) =>
  receive.Letters(
    node,
    { type: "Letters", after: node.state.process.peers[from].received, letters: letters.slice(-1) },
    from,
  );

recordedConformance("lamport-mutex", {
  protocol: lamportMutex,
  config: { patience: [300, 300] },
  model: noObject,
  findViolation: (states) => (countHolders(states) > 1 ? "two nodes have the lock" : undefined),
  unsettled: (states) =>
    countHolders(states) === 0 && states.some(({ process }) => process.line.length > 0)
      ? "clients wait for a free lock"
      : undefined,
  explored: {
    "2 nodes ask": {
      nodes: 2,
      requests: [
        [0, acquire],
        [1, acquire],
      ],
      states: 763,
      large: true,
    },
  },
  simulated: {
    nodes: 3,
    seeds: 4,
    requests: 12,
    next: (draw) => ({
      ...(draw.chance(0.4) ? acquire : release),
      owner: draw.chance(0.2) ? "y" : "x",
    }),
  },
  scripted: {
    "the lock survives a restart, and goes to the older request": {
      nodes: 2,
      requests: [
        ["a", acquire],
        ["b", acquire],
        ["a", { ...acquire, owner: "y" }],
        ["a", release],
      ],
      script: (run) => {
        const [acquireAtA, acquireAtB, laterAcquireAtA, releaseAtA] = [0, 1, 2, 3];
        run.ask(acquireAtA);
        run.settle(["a", "b"]);
        run.requireAnswer(acquireAtA);

        // a still holds the lock after a restart.
        run.crash("a");
        run.restart("a");
        run.ask(acquireAtB);
        run.ask(laterAcquireAtA);
        run.settle(["a", "b"]);
        run.require(
          "the others wait",
          !run.isAnswered(acquireAtB) && !run.isAnswered(laterAcquireAtA),
        );

        run.ask(releaseAtA);
        run.settle(["a", "b"]);
        run.require("b is next", run.isAnswered(acquireAtB) && !run.isAnswered(laterAcquireAtA));
      },
    },
  },
  spec,
  mapping: (target, { nodes }) => lamportMutexMapping(target, nodes),
  followed: {
    "two nodes ask, and one leaves": {
      constants: { processes: 2, maxClock: 8 },
      nodes: 2,
      clients: [
        [
          ["a", acquire],
          ["a", release],
        ],
        [["b", acquire]],
      ],
      takes: ["ask", "acknowledge", "receiveAcknowledgement", "enter", "leave", "forget"],
      large: true,
    },
  },
  mutants: {
    "a node forgets the requests of others": {
      mistake: {
        apply: {
          Received: (state, record) => {
            apply.Received(state, record);
            state.process.peers[record.from].request = 0;
          },
        },
      },
      foundBy: "followed",
    },
    "an acknowledgement overtakes a request": {
      mistake: { receive: { Letters: deliverOnlyLast } },
      foundBy: "2 nodes ask",
    },
    "lost letters are not sent again": {
      mistake: { expire: { again: () => {} } },
      foundBy: "simulated",
      large: true,
    },
    "letters leave before they are on disk": {
      mistake: { early: ["Letters", "Confirmed"] },
      foundBy: "simulated",
      large: true,
    },
  },
});
