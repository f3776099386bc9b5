// Bounds the number of results that all sessions keep together. A small result cannot be replaced by
// anything smaller (retention.ts), and removing one changes what a retry does. So the leader decides
// what to remove, and a command in the log makes all nodes do so at the same entry.
import { z } from "zod";
import { defineLimit } from "../../runtime/limit.ts";
import type { Tagged } from "../schema.ts";
import type { Replica } from "./replica.ts";

export interface TrimCommand {
  readonly type: "$trimResults";
  readonly sessions: readonly string[];
  /** The number of its latest results that each of the sessions keeps. */
  readonly keep: number;
  /** Which of the node's replicas it is for. */
  readonly replica: number;
}

export const trimCommands = {
  $trimResults: { sessions: z.array(z.string()), keep: z.int().min(1), replica: z.int().min(0) },
};

/** This keeps each log entry small, and the pause to apply it short. */
const MAX_SESSIONS_PER_COMMAND = defineLimit("trim.maxSessionsPerCommand", 200, { tiny: 1 });

/** Returns the commands that reduce the results to `target`, or else to one for each session. */
export const planTrims = (
  counts: ReadonlyMap<string, number>,
  target: number,
  replica: number,
): TrimCommand[] => {
  const sizes = [...counts.values()];
  const countKept = (keep: number) => sizes.reduce((sum, size) => sum + Math.min(size, keep), 0);
  let keep = sizes.reduce((max, size) => Math.max(max, size), 1);
  while (keep > 1 && countKept(keep) > target) keep = Math.floor(0.75 * keep);
  const names = [...counts].filter(([, size]) => size > keep).map(([session]) => session);
  const commands: TrimCommand[] = [];
  while (names.length > 0) {
    const sessions = names.splice(0, MAX_SESSIONS_PER_COMMAND.value);
    commands.push({ type: "$trimResults", sessions, keep, replica });
  }
  return commands;
};

type Results = Replica["answered"][string];

/** Returns the numbers that a session has results for. Raft's membership changes do not count. */
export const listResultNumbers = (results: Results): number[] =>
  Object.keys(results)
    .map(Number)
    .filter((seq) => Number.isInteger(seq) && results[seq].type !== "begun");

/** Returns a session without its older results. `dropped` keeps their requests from running again. */
export const keepLatestResults = (results: Results, keep: number): Results => {
  const old = listResultNumbers(results)
    .sort((a, b) => a - b)
    .slice(0, -keep);
  if (old.length === 0) return results;
  const removed = new Set(old.map(String));
  const kept = Object.entries(results).filter(([key]) => !removed.has(key));
  return Object.fromEntries([...kept, ["dropped", old.at(-1)]]) as Record<number, Tagged>;
};
