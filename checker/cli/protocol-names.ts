// A protocol has up to three kinds of names: that of its implementation (`quorum-store`), those of
// its specs (`quorum-cas`), and common ones (`ABD`). This file leads from any of them to the others.
import { findSpecName, findTopics, type Topic } from "../../specs/topics.ts";

/** The spec that each implementation's plan follows. A test compares this with the plans. */
export const FOLLOWED_SPECS: ReadonlyMap<string, string> = new Map([
  ["raft", "raft-disk"],
  ["two-phase-commit", "two-phase-commit-recovery"],
  ["three-phase-commit", "three-phase-commit-recovery"],
  ["paxos-commit", "paxos-commit"],
  ["cas-paxos", "cas-paxos-open"],
  ["multi-paxos", "multi-paxos-on-disk"],
  ["zab", "zab-on-disk"],
  ["primary-backup", "primary-backup-on-disk"],
  ["quorum-store", "quorum-cas"],
  ["sloppy-quorum", "hinted-handoff"],
  ["leader-follower", "leader-follower-epochs"],
  ["paxos", "paxos-roles"],
  ["multi-leader", "multi-leader-async"],
  ["hash-partitioning", "slot-migration"],
  ["lamport-mutex", "lamport-mutex"],
  ["gossip", "gossip"],
  ["byzantine-broadcast", "byzantine-broadcast"],
  ["deadlock-detection", "deadlock-detection"],
  ["lock-service", "raft-disk"],
  ["database", "transaction-commit"],
]);

/** Returns undefined if several topics share the name, as they do "sharding". */
const findOnlyTopic = (name: string): Topic | undefined => {
  const [topic, ...others] = findTopics(name);
  return others.length === 0 ? topic : undefined;
};

/** Chooses a spec for a name that is not exactly that of a spec. */
export const chooseSpec = (name: string): string | undefined =>
  FOLLOWED_SPECS.get(name) ?? findSpecName(name) ?? findOnlyTopic(name)?.specs[0].name;

/** Chooses the implementation that follows the named spec, or else the one on the name's topic. */
export const chooseImplementation = (name: string): string | undefined => {
  const findFollower = (spec: string) => [...FOLLOWED_SPECS].find(([, one]) => one === spec)?.[0];
  if (FOLLOWED_SPECS.has(name)) return name;
  const follower = findFollower(name);
  const topic = findOnlyTopic(name);
  if (follower !== undefined || topic === undefined) return follower;
  if (FOLLOWED_SPECS.has(topic.name)) return topic.name;
  return topic.specs.map((spec) => findFollower(spec.name)).find(Boolean);
};

/**
 * For the first spec of a topic, such as `raft`, returns the fuller one that the code follows. The
 * lock service has none, because its code follows a spec of another protocol.
 */
export const findFullerSpec = (spec: string): string | undefined => {
  const [first, ...others] = findOnlyTopic(spec)?.specs.map(({ name }) => name) ?? [];
  const followed = FOLLOWED_SPECS.get(chooseImplementation(spec) ?? "");
  return spec === first ? others.find((name) => name === followed) : undefined;
};
