// The rules that the model-based test checks, after each operation or once all faults are healed.
import assert from "node:assert/strict";
import { withoutRings } from "../../../../impl/kit/log/sessions.ts";
import { MAX_SMALL_RESULT_SIZE, retentionLimits } from "../../../../impl/kit/retention.ts";
import { estimateSize } from "../../../../impl/kit/values.ts";
import type { LogName, Untyped } from "../../kit/machine/logs.ts";
import type { Model } from "./model.ts";
import { eventually } from "./virtual-clock.ts";

/** Each acknowledged write is stored once, and no refused one is. */
export const checkWrites = async (model: Model, node: string): Promise<void> => {
  const acknowledged = [...model.acknowledged];
  const ids = await model.service.read(model.cluster.nodes[node]);
  assertNone(
    "acknowledged writes are lost",
    acknowledged.filter((id) => !ids.includes(id)),
  );
  assertNone(
    "refused writes were applied",
    ids.filter((id) => model.refused.has(id)),
  );
  assertNone("writes ran twice", listRepeats(ids));
};

/** `status`, `leadership` and `whileLeader` say the same about each node. */
export const checkViews = async ({ cluster }: Model): Promise<void> => {
  for (const [id, node] of Object.entries(cluster.nodes)) {
    const { role } = await node.status();
    const leads = node.leadership().leader === id;
    assert.equal(cluster.jobs.has(id), leads, `the job of ${id} disagrees with its leadership`);
    assert(!leads || ["leader", "primary"].includes(role), `${id} leads, but is ${role}`);
  }
};

/** Results for retries and applied commands stay within their limits. */
export const checkRetainedBytes = ({ cluster }: Model): void => {
  for (const id in cluster.nodes) {
    const state = cluster.stateOf(id);
    const results = Object.values(withoutRings(state.answered)).flatMap(Object.values);
    const large = results.filter(
      (result) => result?.type && estimateSize(result) > MAX_SMALL_RESULT_SIZE,
    );
    assertAtMost(`the results of ${id}`, large, retentionLimits.results);
    assertAtMost(`the log of ${id}`, listApplied[cluster.log](state), retentionLimits.commands);
  }
};

const listApplied: Record<LogName, (state: Untyped) => unknown[]> = {
  raft: ({ log, commitIndex }) => log.entries.slice(0, commitIndex - log.base.index),
  leaderFollower: ({ log, committed }) => log.entries.slice(0, committed - log.base.index),
  multiPaxos: ({ votes, executed }) =>
    Object.entries(votes).filter(([slot]) => Number(slot) < executed),
  zab: ({ history, delivered }) => history.transactions.slice(0, delivered - history.base.at),
  // A new backup always gets a snapshot.
  primaryBackup: () => [],
};

/** One item may exceed a limit, because the latest is always kept. */
const assertAtMost = (what: string, items: readonly unknown[], limit: number): void => {
  const bytes = estimateSize(items) - Math.max(0, ...items.map(estimateSize));
  assert(bytes <= limit, `${what}: ${bytes} bytes exceed the limit of ${limit}`);
};

export const checkReplicas = async ({ cluster, members }: Model): Promise<void> => {
  const holders = members.filter((id) => cluster.nodes[id].leadership().role !== "spare");
  // A field that is undefined counts as absent.
  const readReplica = (id: string) =>
    new Map(Object.entries(cluster.stateOf(id).machine).filter(([, value]) => value !== undefined));
  const [first, ...others] = holders;
  await eventually(() => {
    for (const id of others)
      assert.deepEqual(
        readReplica(id),
        readReplica(first),
        `the replicas of ${first} and ${id} differ`,
      );
  });
};

export const checkAlarms = async ({ cluster, members }: Model): Promise<void> => {
  for (const id of members)
    assertNone(`${id} has alarms`, (await cluster.nodes[id].status()).alarms ?? []);
};

/** The table of each replica is back at its limit, and the status counts it correctly. */
export const checkSessions = async ({ cluster, members }: Model): Promise<void> => {
  for (const id of members)
    await eventually(async () => {
      const { sessions } = await cluster.nodes[id].status();
      if (sessions === undefined) return;
      const names = Object.keys(cluster.stateOf(id).answered);
      const { length } = names.filter((name) => name !== "" && !name.startsWith("~$"));
      assert.equal(sessions.count, length, `${id} miscounts its sessions`);
      assert(length <= (cluster.options.maxSessions ?? Infinity), `${id} has ${length} sessions`);
    });
};

/** A watcher sees each write once, or is told that it cannot. */
export const checkWatchers = ({ watchers, acknowledged }: Model): Promise<void> =>
  eventually(() => {
    for (const { expected, seen, error } of watchers) {
      assertNone("a watcher saw writes twice", listRepeats(seen));
      if (error) assert.equal(error.name, "WatchCompacted", error);
      else
        assertNone(
          "a watcher missed writes",
          [...expected].filter((id) => acknowledged.has(id) && !seen.includes(id)),
        );
    }
  });

const listRepeats = (ids: readonly string[]) => ids.filter((id, i) => ids.indexOf(id) !== i);

const assertNone = (problem: string, found: readonly string[]): void =>
  assert(found.length === 0, `${problem}: ${found.join(", ")}`);
