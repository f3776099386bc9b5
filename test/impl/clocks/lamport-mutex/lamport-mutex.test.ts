// Checks Lamport's mutex for mutual exclusion and progress. Its "letters" are numbered messages
// that are resent until confirmed, and `line` is a node's queue of clients. The tests in
// test/impl/lockstep/ compare it with its spec.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`. Once the faults stop,
//   `unsettled` must eventually report nothing.
// - `scripted` takes fixed steps. `ask(i)` sends request i. `settle` delivers all messages among
//   the given nodes.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect. `early` sends those
//   messages without waiting for the disk.
// A request is [node, command]. The model `noObject` accepts any replies.
// A mutant's `seed` is that of a random run which is known to detect it.

import {
  type LamportMutexState,
  lamportMutex,
} from "../../../../impl/clocks/lamport-mutex/lamport-mutex.ts";
import { testTable } from "../../kit/conformance.ts";
import { noObject } from "../../kit/no-object.ts";

const acquire = { type: "acquire", owner: "x" } as const;
const release = { type: "release", owner: "x" } as const;
const countHolders = (states: readonly LamportMutexState[]) =>
  states.filter(({ process }) => process.critical).length;
const { receive } = lamportMutex;

/** A faulty handler that skips all letters of a message but the last. */
const deliverOnlyLast: typeof receive.Letters = (node, { letters }, from) =>
  receive.Letters(
    node,
    { type: "Letters", after: node.state.process.peers[from].received, letters: letters.slice(-1) },
    from,
  );

testTable({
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
  mutants: {
    "an acknowledgement overtakes a request": {
      mistake: { receive: { Letters: deliverOnlyLast } },
      foundBy: "2 nodes ask",
    },
    "lost letters are not sent again": {
      mistake: { expire: { again: () => {} } },
      foundBy: "simulated",
      seed: 8,
    },
    "letters leave before they are on disk": {
      mistake: { early: ["Letters", "Confirmed"] },
      foundBy: "simulated",
      seed: 16,
    },
  },
});
