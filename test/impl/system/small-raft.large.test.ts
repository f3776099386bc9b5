// The small Raft on three processes, which are killed, paused and upgraded while clients append.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { connect } from "../../../impl/entries/kit.ts";
import { smallRaft } from "../../../specs/consensus/small-raft.ts";
import { top } from "../../build.setup.ts";
import { createProject, writeFiles } from "../../checker/cli/create-project.ts";
import { until } from "../../support/until.ts";
import { kill } from "../processes/processes.ts";
import { startCliCluster } from "../processes/quorate-run.ts";

const NAMES = ["node1", "node2", "node3"] as const;
type Name = (typeof NAMES)[number];

const edit = (text: string, from: string, to: string): string => {
  expect(text).toContain(from);
  return text.replace(from, to);
};

const SOURCE = readFileSync(join(top, "specs/consensus/small-raft.ts"), "utf8");
const FIRST = `${edit(SOURCE, '"../language/index.ts"', '"quorate"')}
export const three = smallRaft({ nodes: 3 });`;

/** Each entry gets an optional field, so it is in the messages and in the stored rows. */
const SECOND = edit(
  edit(
    FIRST,
    "record({ term: Term, value: Value })",
    "record({ term: Term, value: Value, by: optional(Node) })",
  ),
  "me.log.push({ term: me.term, value })",
  "me.log.push({ term: me.term, value, by: me.id })",
);

test("three processes lose nothing under kills, pauses, a rolling upgrade and a rollback", async () => {
  const project = createProject({ "raft.ts": FIRST });
  const { nodes, addresses, start } = await startCliCluster(NAMES, join(project, "raft.ts"));
  const clients = NAMES.map((name) =>
    connect(smallRaft({ nodes: 3 }), { at: [addresses[name]], timeoutMs: 2_000 }),
  );
  onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));

  const acknowledged: (readonly [index: number, value: string])[] = [];
  let [leader, count, isDone] = [0, 0, false];
  const append = async (): Promise<void> => {
    while (!isDone) {
      const [at, value] = [leader, `value ${count++}`];
      const result = await clients[at].append({ value }).catch(() => undefined);
      if (result?.type === "ok") acknowledged.push([result.index, value]);
      else if (at === leader) leader = (at + 1) % NAMES.length;
      await sleep(result?.type === "ok" ? 5 : 30);
    }
  };
  const writers = Array.from({ length: 4 }, append);
  onTestFinished(() => void (isDone = true));
  const awaitProgress = (): Promise<void> => {
    const goal = acknowledged.length + 50;
    return until("further appends", () => acknowledged.length >= goal, 120_000);
  };
  const restart = async (...names: Name[]): Promise<void> => {
    await Promise.all(names.map((name) => kill(nodes[name])));
    await Promise.all(names.map(start));
    await awaitProgress();
  };
  const pauseLeader = async (): Promise<void> => {
    const { child } = nodes[NAMES[leader]];
    child.kill("SIGSTOP");
    await awaitProgress();
    child.kill("SIGCONT");
    await awaitProgress();
  };

  await awaitProgress();
  await restart(NAMES[leader]);
  await pauseLeader();
  writeFiles(project, { "raft.ts": SECOND });
  for (const name of NAMES) await restart(name);
  await pauseLeader();
  await restart(...NAMES);
  writeFiles(project, { "raft.ts": FIRST });
  await restart(NAMES[leader]);
  expect(NAMES.map((name) => nodes[name].stderr()).join()).toContain(
    "this release lacks log[…].by",
  );
  writeFiles(project, { "raft.ts": SECOND });
  await restart(...NAMES);
  isDone = true;
  await Promise.all(writers);

  const last = Math.max(...acknowledged.map(([index]) => index));
  for (const client of clients) {
    await until("the last entry", async () => (await client.read({ index: last })).type === "ok");
    for (const [index, value] of acknowledged)
      expect(await client.read({ index })).toEqual({ type: "ok", value });
  }
}, 600_000);
