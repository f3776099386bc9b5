/**
 * A trace of etcd's raft, v3.7.0, held against the raft spec: three nodes in one process, over a network that reorders messages and
 * loses a quarter of them, built with the tag with_tla.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { EtcdBoundsScanner, EtcdTranslator } from "../../../../checker/conform/logs/etcd-raft.ts";
import type { LogResult } from "../../../../checker/conform/logs/follow-log.ts";
import { followLog } from "../../../../checker/conform/logs/follow-log.ts";
import { raft } from "../../../../specs/consensus/raft/raft.ts";
import type { Constants } from "../../../../specs/consensus/raft/raft-state.ts";
import { instance } from "../../../../specs/language/index.ts";
import { inBatches } from "./logs.ts";

interface Line {
  readonly tag: string;
  readonly event: {
    readonly name: string;
    readonly nid: string;
    readonly state: { readonly term: number; readonly vote: string; readonly commit: number };
    readonly log: number;
    readonly msg?: {
      readonly type: string;
      readonly from: string;
      readonly to: string;
      readonly reject: boolean;
      readonly entries: number;
    };
  };
}

const trace = readFileSync(new URL("etcd-raft.ndjson", import.meta.url), "utf8")
  .trimEnd()
  .split("\n")
  .map((line) => JSON.parse(line) as Line);

const follow = async (
  lines: readonly Line[],
): Promise<LogResult & { readonly beyond: string | undefined }> => {
  const survey = new EtcdBoundsScanner();
  lines.forEach((line, i) => survey.add(line, `trace:${i + 1}`));
  const { bounds } = survey;
  const reader = new EtcdTranslator(bounds);
  const events = lines.flatMap((line, i) =>
    reader
      .read(line, `trace:${i + 1}`)
      .map((event) => ({ event, file: "trace", line: i + 1, text: JSON.stringify(line) })),
  );
  const result = await followLog(
    instance(raft, bounds.constants as unknown as Constants),
    inBatches(events),
    {},
  );
  return { ...result, beyond: reader.cutoffReason };
};

/** The trace with one event changed, and its line. */
const changed = (
  which: (line: Line["event"]) => boolean,
  change: (event: Line["event"]) => object,
) => {
  const at = trace.findIndex(({ event }, i) => i > 50 && which(event));
  expect(at).toBeGreaterThan(50);
  return {
    line: at + 1,
    lines: trace.with(at, {
      ...trace[at],
      event: { ...trace[at].event, ...change(trace[at].event) },
    }),
  };
};

test("etcd does as the spec says, through two elections and many lost messages", async () => {
  const result = await follow(trace);
  expect(result).toMatchObject({ verdict: "conforms", actions: { becomeLeader: { matched: 2 } } });
  expect(result.steps).toBeGreaterThan(350);
});

test("a follower that takes more to be committed than it was told is found", async () => {
  const { line, lines } = changed(
    ({ name, state, log }) => name === "SendAppendEntriesResponse" && state.commit < log,
    ({ state }) => ({ state: { ...state, commit: state.commit + 1 } }),
  );
  expect(await follow(lines)).toMatchObject({ verdict: "diverges", at: { line } });
});

test("a message that nobody sent is found where it takes effect", async () => {
  const at = trace.findIndex(({ event }) => event.name === "SendRequestVoteRequest");
  const { to } = trace[at].event.msg as { to: string };
  const effect = trace.findIndex(
    ({ event }, i) => i > at && event.name === "BecomeFollower" && event.nid === to,
  );
  const result = await follow(trace.toSpliced(at, 1));
  expect(result).toMatchObject({
    verdict: "diverges",
    at: { line: effect },
    divergence: { class: "no-action-enabled" },
  });
});

test("what follows a change of the configuration is left out, and that is said", async () => {
  const { line, lines } = changed(
    ({ name }) => name === "Replicate",
    () => ({ name: "ChangeConf" }),
  );
  const result = await follow(lines);
  expect(result.verdict).toBe("conforms");
  expect(result.beyond).toContain(`trace:${line}: the configuration changes`);
});
