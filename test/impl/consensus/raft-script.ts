// What scripts of Raft have in common.

import type { Script } from "../../../checker/testing/protocol/scripted.ts";
import type { RaftState } from "../../../impl/consensus/raft/state.ts";
import type { Schema } from "../../../impl/kit/schema.ts";

export type Run = Script<Schema, RaftState>;

export const put = (key: string) => ({ type: "put", key, value: key }) as const;
export const get = (key: string) => ({ type: "get", key }) as const;
export const all = ["a", "b", "c"];

/** A leader that hears from nobody gives up. */
export const stepDown = (run: Run, node: string): void => {
  for (let beats = 0; beats < 10 && run.stateOf(node)?.role === "leader"; beats++) {
    run.fire(node, "heartbeat");
    run.lose(({ from, message }) => from === node && message.type === "AppendEntriesRequest");
  }
};

/** By these nodes, none of which hears a leader. What it says as the leader is still on its way. */
export const elect = (run: Run, node: string, by: readonly string[]): void => {
  const isLeader = () => run.stateOf(node)?.role === "leader";
  for (const other of by) stepDown(run, other);
  for (const other of by) {
    if (other === node) continue;
    run.fire(other, "election");
    run.sync(other);
    run.lose(({ from, message }) => from === other && message.type === "PreVoteRequest");
  }
  // The first time it may only learn of a later term.
  for (let times = 0; times < 3 && !isLeader(); times++) {
    run.fire(node, "election");
    run.settle(by, isLeader, /Vote/);
  }
};

/** A leader is there, and what it said is known to all. */
export const begin = (run: Run, node: string, by: readonly string[] = all): void => {
  elect(run, node, by);
  run.settle(by);
};

/** The leader takes a request that nobody else hears of. */
export const keepToItself = (run: Run, node: string, request: number): void => {
  run.ask(request);
  run.sync(node);
  run.lose();
};
