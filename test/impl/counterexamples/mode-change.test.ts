// Replays the counterexamples of `mode-change` on the cores of leader-follower replication.
import { expect } from "vitest";
import { leaderFollower } from "../../../impl/replication/leader-follower/leader-follower.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import * as spec from "../../../specs/replication/leader-follower/mode-change.instances.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { timedCluster } from "../kit/timed-cluster.ts";
import { type Driver, testCounterexamples } from "./replay.ts";

const protocol: Untyped = leaderFollower(keyValue);
const REPLICAS = ["replica1", "replica2", "replica3"];
const MODE_NAMES: Record<number, string> = { 2: "majority", 3: "sync" };
/** Restarts use up real epochs too, so each epoch of the spec stands for this many. */
const EPOCH_SCALE = 20;

type Outcome = "no leader" | "the leader has the write" | "the write is lost";

const startCluster = (mode: number) =>
  timedCluster<Untyped, Untyped>(protocol, REPLICAS, { mode: MODE_NAMES[mode] });

const createDriver = (): Driver<Outcome> => {
  let cluster = startCluster(REPLICAS.length);
  const replies: Record<string, readonly Untyped[]> = {};
  let committedBy: string;
  let appointed: string | undefined;

  const deliverWithin = (group: string[], arrives: (message: Untyped) => boolean) =>
    cluster.settle(
      ({ from, to, message }) =>
        group.includes(from) && group.includes(to) && (from === to || arrives(message)),
    );
  const sendHeartbeat = (leader: string, to: string, arrives: (message: Untyped) => boolean) => {
    cluster.fire(leader, { type: "heartbeat" });
    deliverWithin([leader, to], arrives);
  };

  return {
    actions: {
      failOver: ({ leader, epoch, reporters }) => {
        while (cluster.stateOf(leader).epoch < epoch * EPOCH_SCALE) {
          cluster.settle(() => false);
          cluster.request(leader, { type: "promote" });
        }
        deliverWithin(reporters, ({ type }) => type === "Claim" || type === "Claimed");
        cluster.fire(leader, { type: "claim" });
        deliverWithin(reporters, ({ type }) => type === "Lead");
        appointed = reporters.find((id: string) => cluster.stateOf(id).role === "leader");
      },
      append: ({ leader }) => {
        expect(cluster.stateOf(leader).role).toBe("leader");
        replies[leader] = cluster.request(leader, { type: "put", key: leader, value: "v" });
        deliverWithin([leader], () => false);
      },
      replicate: ({ leader, follower }) => sendHeartbeat(leader, follower, () => true),
      commit: ({ leader }) => {
        expect(replies[leader]).toMatchObject([{ type: "value" }]);
        committedBy = leader;
      },
      forgetModes: ({ leader, r }) => {
        expect(cluster.stateOf(leader).role).toBe("leader");
        sendHeartbeat(leader, r, ({ type }) => type === "Append");
      },
      restartAll: ({ mode }) => {
        const { disks } = cluster;
        cluster = startCluster(mode);
        Object.assign(cluster.disks, disks);
        cluster.start(...REPLICAS);
      },
    },
    observe: () => {
      if (appointed === undefined) return "no leader";
      const { entries } = cluster.stateOf(appointed).log;
      const hasWrite = entries.some(({ command }: Untyped) => command?.key === committedBy);
      return hasWrite ? "the leader has the write" : "the write is lost";
    },
  };
};

const START_IN_MAJORITY = "restartAll(2) failOver(replica1 1 replica1,replica2)";
const WRITE_WITHOUT_REPLICA3 = "append(replica1) replicate(replica1 replica2) commit(replica1)";

testCounterexamples(spec, createDriver, [
  {
    mutant: spec.ignoresEarlierModes,
    script: `
      ${START_IN_MAJORITY} replicate(replica1 replica3) ${WRITE_WITHOUT_REPLICA3}
      restartAll(3) failOver(replica3 2 replica3)`,
    outcome: "no leader",
  },
  {
    mutant: spec.forgetsEarly,
    script: `
      ${START_IN_MAJORITY} replicate(replica1 replica3) ${WRITE_WITHOUT_REPLICA3}
      restartAll(3) failOver(replica1 2 replica1,replica3) forgetModes(replica1 replica3)
      failOver(replica3 3 replica3)`,
    outcome: "no leader",
  },
  {
    mutant: spec.appendsAtOnce,
    script: `
      failOver(replica3 2 replica3) append(replica3)
      ${START_IN_MAJORITY} ${WRITE_WITHOUT_REPLICA3}
      failOver(replica3 3 replica2,replica3)`,
    outcome: "the leader has the write",
  },
  // This rule is for the operator. The cores cannot keep it, so they go wrong as the mutant does.
  {
    mutant: spec.skipsOldMode,
    script: `
      ${START_IN_MAJORITY} ${WRITE_WITHOUT_REPLICA3}
      restartAll(3) failOver(replica3 2 replica3)`,
    outcome: "the write is lost",
  },
]);
