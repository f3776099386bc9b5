import { conformance } from "../../../checker/testing/protocol/conformance.ts";
import { leaderFollowerMapping } from "../../../impl/replication/leader-follower/leader-follower.mapping.ts";
import { leaderFollower } from "../../../impl/replication/leader-follower/leader-follower.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { leaderFollower as spec } from "../../../specs/replication/high-water-mark.ts";

const put = { type: "put", key: "k", value: "v" } as const;

for (const [mode, named] of [
  ["sync", "synchronous"],
  ["semi-sync", "semi-synchronous"],
  ["async", "asynchronous"],
] as const)
  conformance({
    protocol: leaderFollower(keyValue),
    spec,
    mapping: (target, { nodes }) => leaderFollowerMapping(target, nodes),
    followed: {
      [`two writes, ${mode}`]: {
        constants: { mode: named, replicas: 3, writes: 2, epochs: 1, down: 0 },
        nodes: 3,
        config: { mode },
        clients: [[["a", put]], [["b", put]]],
        timers: 3,
        losses: 1,
        duplicates: 1,
        walks: 30,
        allows: ({ action, args }) => action !== "timer" || !args.timer.includes("claim"),
        takes: ["leaderAppends", "followerCopies", "leaderAcknowledges"],
      },
    },
    mutants:
      mode === "sync"
        ? {
            "an entry is confirmed before it is on disk": {
              mistake: { early: ["Stored"] },
              foundBy: "followed",
            },
          }
        : {},
  });
