export * from "../replication/leader-follower/high-water-mark.ts";
export * from "../replication/leader-follower/leader-follower.ts";
