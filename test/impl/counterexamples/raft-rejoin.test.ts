// Replays the counterexamples of `raft-rejoin` on Raft's cores, without a transport.
import { expect } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { initialConfiguration } from "../../../impl/kit/log/configuration.ts";
import { lastIndex } from "../../../impl/kit/log/log.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import * as spec from "../../../specs/consensus/raft/raft-rejoin.instances.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { type Driver, testCounterexamples } from "./replay.ts";
import { scriptedRaft } from "./scripted-raft.ts";

const createDriver = (constants: {
  servers: number;
  founders: number;
}): Driver<{ leaders: string[] }> => {
  const names = ["a", "b", "c"].slice(0, constants.servers);
  const cluster = scriptedRaft(raft(keyValue), names, names.slice(0, constants.founders));
  const { members } = initialConfiguration(names.slice(1));
  const disksOfA: Record<string, Untyped[]> = {
    a: cluster.disks.a,
    a2: [{ type: "Members", members }],
  };

  /** Returns the name of a disk's node, after restarting it on that disk if it has the other. */
  const mount = (disk: string): string => {
    if (disk in disksOfA && cluster.disks.a !== disksOfA[disk]) {
      cluster.disks.a = disksOfA[disk];
      cluster.start("a");
    }
    return disk[0];
  };
  const changeMembers = (leader: string, command: object) =>
    cluster.submit(leader, { ...command, force: true });

  return {
    actions: {
      elect: ({ candidate, quorum }) => {
        // A leader never campaigns, so the candidate restarts first.
        cluster.start(mount(candidate));
        cluster.elect(mount(candidate), quorum.map(mount));
      },
      replicate: ({ leader, follower, length }) =>
        cluster.replicate(leader, mount(follower), length),
      removeVoter: ({ leader, disk }) => changeMembers(leader, { type: "remove-member", id: disk }),
      replaceDisk: () => mount("a2"),
      addLearner: ({ leader, disk }) => {
        const id = mount(disk);
        changeMembers(leader, {
          type: "add-member",
          id,
          address: `127.0.0.1:${7000 + names.indexOf(id)}`,
        });
      },
      // A real leader takes these two steps as soon as it can.
      commit: ({ leader }, { server }) =>
        expect(cluster.stateOf(leader).commitIndex).toBe(server[leader].log.length),
      promoteLearner: ({ leader }, { server }) =>
        expect(lastIndex(cluster.stateOf(leader).log)).toBe(server[leader].log.length),
    },
    observe: () => ({ leaders: names.filter((name) => cluster.stateOf(name).role === "leader") }),
  };
};

/** The server c misses both removals, so it still takes itself and a for a majority. */
const REMOVE_C_AND_A = `
  removeVoter(b c) replicate(b a 2) commit(b)
  removeVoter(b a) commit(b) replaceDisk()`;

const OLD_LOG_CAMPAIGNS = `
  elect(b 1 a,b) replicate(b c 1) commit(b) ${REMOVE_C_AND_A}
  addLearner(b a2) replicate(b a2 1) elect(c 2 c,a2)`;

testCounterexamples(spec, createDriver, [
  {
    mutant: spec.votesWhileEmpty,
    script: `elect(b 1 a,b) replicate(b a 1) commit(b) ${REMOVE_C_AND_A} elect(c 1 c,a2)`,
    outcome: { leaders: ["b"] },
  },
  { mutant: spec.votesForOldLog, script: OLD_LOG_CAMPAIGNS, outcome: { leaders: ["b"] } },
  { mutant: spec.storesOnlyTerm, script: OLD_LOG_CAMPAIGNS, outcome: { leaders: ["b"] } },
  {
    mutant: spec.campaignsEarly,
    script: `
      elect(a 1 a) commit(a)
      addLearner(a b) replicate(a b 2) commit(a) promoteLearner(a b) replicate(a b 3) commit(a)
      removeVoter(a a) replicate(a b 4) commit(a) replaceDisk()
      elect(b 2 b) commit(b) addLearner(b a2) replicate(b a2 2) elect(a2 3 a2)`,
    outcome: { leaders: ["b"] },
  },

  // The other rules are for the transport and the operator. The cores cannot keep them, so they go
  // wrong as the mutants do: the last step of each script succeeds with the wrong disk.
  {
    mutant: spec.deposedLeaderConnects,
    script: `
      elect(c 1 a,c) elect(b 2 a,b) replicate(b a 1) commit(b) ${REMOVE_C_AND_A}
      replicate(c a2 1) commit(c)`,
    outcome: { leaders: ["b", "c"] },
  },
  {
    mutant: spec.startsEarly,
    script: "replaceDisk() elect(b 1 b,c) replicate(b a2 1) commit(b)",
    outcome: { leaders: ["b"] },
  },
  {
    mutant: spec.oldDiskReturns,
    script: `
      elect(b 1 a,b) replicate(b a 1) commit(b)
      removeVoter(b a) commit(b) replaceDisk()
      addLearner(b a2) replicate(b a2 3) commit(b)
      promoteLearner(b a2) elect(b 2 a,b)`,
    outcome: { leaders: ["b"] },
  },
]);
