export * from "../commit/paxos-commit/paxos-commit.ts";
export * from "../commit/paxos-commit/paxos-commit-faults.ts";
