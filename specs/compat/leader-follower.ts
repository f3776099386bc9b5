export * from "../replication/high-water-mark.ts";
export * from "../replication/leader-follower.ts";
