// Checks each step of Byzantine broadcast against its spec, while the sender d sends conflicting
// values.
//
// Each entry of a conformance table becomes a test:
// - `followed` compares all runs, or `walks` random ones, with the spec. `takes` lists the spec
//   actions that must occur.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command]. `timers` limits the timeouts in a run.

import { byzantineBroadcastMapping } from "../../../impl/consensus/byzantine-broadcast.mapping.ts";
import { byzantineBroadcast } from "../../../impl/consensus/byzantine-broadcast.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { byzantineBroadcast as spec } from "../../../specs/consensus/byzantine-broadcast.ts";
import { recordedConformance } from "../kit/recorded-conformance.ts";

const withLiar = mutate(byzantineBroadcast, {
  start: (node) => {
    if (node.self !== "d") return byzantineBroadcast.start?.(node);
    // Which of the two values a node believes is up to the network.
    for (const value of ["0", "1"]) {
      node.sendAll(["a", "b", "c"], { type: "Send", name: "n", value });
      for (const type of ["Echo", "Ready"] as const)
        node.sendAll(["a", "b", "c"], { type, sender: "d", name: "n", value });
    }
  },
});

recordedConformance("byzantine-broadcast", {
  protocol: withLiar,
  spec,
  mapping: (target, { nodes }) => byzantineBroadcastMapping(target, nodes),
  followed: {
    "four nodes, and the sender lies": {
      constants: { nodes: 4, faulty: 1, lyingSender: true },
      nodes: 4,
      clients: [],
      timers: 2,
      crashes: 1,
      walks: 40,
      takes: ["echo", "getReady", "deceivedGetReady", "deliver", "deceivedDeliver"],
    },
  },
  mutants: {
    "a node that is ready counts twice": {
      mistake: {
        receive: {
          Ready: (node, message, from) => {
            for (const name of [from, `${from} again`])
              byzantineBroadcast.receive.Ready(node, message, name);
          },
        },
      },
      foundBy: "followed",
    },
  },
});
