// Replays the counterexamples of `consistent-cut` on two Raft groups, with the database's client and
// its check of a stopped node's folder.
import { setImmediate } from "node:timers/promises";
import { expect } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { replaceAfter } from "../../../impl/kit/log/log.ts";
import { createGroupClient } from "../../../impl/services/database/client/group-client.ts";
import { database } from "../../../impl/services/database/database.ts";
import { withDependencies } from "../../../impl/services/database/dependencies.ts";
import { shard as shardMachine } from "../../../impl/services/database/shard.ts";
import * as spec from "../../../specs/clocks/logical-clocks/consistent-cut.instances.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { type Driver, testCounterexamples } from "./replay.ts";
import { scriptedRaft } from "./scripted-raft.ts";

const protocol = raft(withDependencies(shardMachine));
const SHARDS = ["left", "right"];
const WRITE = { type: "take", from: "", until: null, epoch: 1, oldest: 0 } as const;

/** The nodes a and b lead in turn, and c gives each its majority. */
const getLeader = (term: number): string => (term % 2 === 1 ? "a" : "b");

/** A real log starts with the first leader's empty entry, which the spec leaves out. */
const toRealIndex = (index: number): number => index + 1;

const startGroup = () => {
  const group = scriptedRaft(protocol, ["a", "b", "c"]);
  group.elect("a", ["a", "c"]);
  for (const follower of ["b", "c"]) group.replicate("a", follower, 1);
  return group;
};

const createDriver = (): Driver<{ leftOut: string | undefined }> => {
  const groups: Record<string, ReturnType<typeof startGroup>> = {
    left: startGroup(),
    right: startGroup(),
  };
  const calls: { command: object; resolve(answer: object): void }[] = [];
  const client = createGroupClient(
    ({ command }: Untyped) => new Promise((resolve) => calls.push({ command, resolve })),
  );
  /** Hands a command's result to the client, by its shard and index. */
  const deliveries: Record<string, () => void> = {};
  let backup: Untyped;

  /** Returns a group's state on a node whose log ends where the mutant's cut does. */
  const readCopy = (shard: string) => {
    const node = getLeader(shard === "left" ? backup.term : 1);
    groups[shard].start(node);
    const state = groups[shard].stateOf(node);
    replaceAfter(state.log, toRealIndex(backup.kept[shard]), []);
    return state;
  };

  return {
    actions: {
      append: ({ shard, term }) => {
        void client.shard(SHARDS.indexOf(shard), WRITE);
        const { command, resolve } = calls.pop()!;
        const replies = groups[shard].submit(getLeader(term), command);
        deliveries[`${shard} ${groups[shard].countEntries(getLeader(term))}`] = () => {
          expect(replies).toHaveLength(1);
          resolve({ result: replies[0] });
        };
      },
      commit: ({ shard, index }, state) =>
        groups[shard].replicate(getLeader(state.shard[shard].term), "c", toRealIndex(index)),
      receiveResult: async ({ shard, index }) => {
        deliveries[`${shard} ${toRealIndex(index)}`]();
        await setImmediate();
      },
      elect: (_, state) => {
        const { term } = state.shard.left;
        const leader = getLeader(term);
        // A former leader first learns from c that it was deposed.
        groups.left.replicate(leader, "c", groups.left.countEntries("c"));
        groups.left.elect(leader, [leader, "c"]);
        expect(groups.left.stateOf(leader)).toMatchObject({ role: "leader", currentTerm: term });
      },
      stopNode: () => {},
      keepEntry: (_, state) => {
        backup = state.backup;
      },
    },
    observe: () => {
      // The scripts send nothing to the directory, so any idle group can stand for it.
      const folder = { directory: [startGroup().stateOf("b")], shard: SHARDS.map(readCopy) };
      const warning = (database as Untyped).backup.checkFolder(folder);
      return { leftOut: warning?.match(/leaves out (.*?),/)?.[1] };
    },
  };
};

/** In each script, the mutant ends by keeping an entry of `right` whose cause is missing. */
const outcome = { leftOut: "the last log entry" };

/** The third leader commits the first one's entry, but the copy has the second one's in its place. */
const COPY_HAS_OTHER_ENTRY = `
  append(left 1) elect(1 0) elect(1 1) commit(left 2) receiveResult(left 3 1) append(right 1)
  stopNode(2) keepEntry(left) keepEntry(right)`;

testCounterexamples(spec, createDriver, [
  {
    mutant: spec.keepsEverything,
    script: `
      append(left 1) commit(left 1) receiveResult(left 1 1) append(right 1)
      stopNode(1) keepEntry(right)`,
    outcome,
  },
  {
    mutant: spec.keepsLastPosition,
    script: `
      append(left 1) append(left 1) commit(left 1) commit(left 2)
      receiveResult(left 1 2) receiveResult(left 1 1) append(right 1)
      stopNode(1) keepEntry(left) keepEntry(right)`,
    outcome,
  },
  {
    mutant: spec.comparesIndexes,
    script: COPY_HAS_OTHER_ENTRY,
    outcome,
  },
  {
    mutant: spec.usesEntryTerm,
    script: COPY_HAS_OTHER_ENTRY,
    outcome,
  },
]);
