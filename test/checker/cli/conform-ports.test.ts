// Tests `quorate conform` on the logs that a port to another language writes: with its own names,
// its logger's fields, resends, crashes, and many transactions in one file.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { built } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCli } from "./run-cli.ts";

const folder = temporaryFolder("suite");

const conform = (target: string, logs: readonly (readonly object[])[], ...flags: string[]) => {
  const files = logs.map((lines, i) => {
    const file = join(folder, `${i}.ndjson`);
    writeFileSync(file, lines.map((line) => JSON.stringify(line)).join("\n"));
    return file;
  });
  return runCli(folder, "conform", target, ...files, ...flags);
};

const step = (does: string, args: object = {}, others: object = {}) => ({ does, args, ...others });

const RAFT = ["--constants", '{"servers":["a","b","c"]}'];
const ELECTION = [
  step("timeout", { i: "a" }),
  step("updateTerm", { i: "b", term: 1 }),
  step("grantVote", { i: "b", j: "a" }),
  step("becomeLeader", { i: "a" }),
];

test.each([
  ['{"servers":3}', "raft-disk/3"],
  ['{"servers":3,"terms":2,"entries":1,"lag":0}', "raft-disk/3-2-1-0"],
  ['{"servers":3,"values":5}', "raft-disk/3-5"],
])("the spec's defaults complete the constants %s", async (constants, target) => {
  const log = [step("timeout", { i: "server1" })];
  expect(await conform("raft-disk", [log], "--constants", constants)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining(`conforms ${target} steps=1`),
    stderr: "",
  });
});

test("a misspelt constant is an error, although a default would replace it", async () => {
  const { status, stderr } = await conform(
    "raft-disk",
    [ELECTION],
    "--constants",
    '{"servers":3,"term":5}',
  );
  expect(stderr).toContain("did you mean terms");
  expect(status).toBe(2);
});

test("a divergence of a long run fits on a screen, and has the user's names", async () => {
  const entries = Array.from({ length: 300 }, (_, value) => step("appendEntry", { i: "a", value }));
  const log = [...ELECTION, ...entries, step("advanceCommitIndex", { i: "a", index: 300 })];
  const { status, stdout } = await conform("raft-disk", [log], ...RAFT);
  expect(status).toBe(1);
  expect(stdout).toContain("is disabled: acknowledged");
  expect(stdout).toContain("s.sent[1].acknowledged[b] is 0");
  expect(stdout).not.toMatch(/server\d/);
  expect(stdout.split("\n").length).toBeLessThanOrEqual(24);
  expect(stdout.length).toBeLessThan(2_500);
});

test("a wrong entry in a long observed log is reported by its position", async () => {
  const entries = Array.from({ length: 40 }, (_, value) => ({ term: 1, value }));
  const observed = { server: { a: { log: entries.with(17, { term: 1, value: 99 }) } } };
  const appends = entries.map(({ value }) => step("appendEntry", { i: "a", value }));
  const log = [...ELECTION, ...appends, { does: "stutter", after: observed }];
  const { stdout } = await conform("raft-disk", [log], ...RAFT);
  expect(stdout).toContain("server[a].log[17]: observed {term: 1, value: 99}, but the spec has");
});

test("a step without its arguments is an error if they are too many to try", async () => {
  const { status, stderr } = await conform(
    "raft-disk",
    [[step("acceptEntries", { i: "a" })]],
    ...RAFT,
  );
  expect(stderr).toContain("0.ndjson:1: acceptEntries has too many possible arguments");
  expect(status).toBe(2);
});

test("a missing restart is named in the report", async () => {
  const { stdout } = await conform(
    "raft-disk",
    [[...ELECTION, step("timeout", { i: "a" })]],
    ...RAFT,
  );
  expect(stdout).toContain("after the environment's restart(i=a, commitIndex=0)");
  expect(stdout).toContain("--hidden restart");
});

test("a logger's own fields and lines, its times and its nulls are accepted", async () => {
  const logger = {
    time: "2026-01-02T03:04:05.123456789+02:00",
    level: "INFO",
    code: 7,
    after: null,
  };
  const empty = { server: { 1: { votedFor: "1", log: null, disk: null } } };
  const log = [
    { ...logger, msg: "listening" },
    { ...logger, does: "timeout", args: { i: 1, j: null }, after: empty },
    { ...logger, does: "beginRead", args: null },
  ];
  const { status, stdout } = await conform(
    "raft-disk",
    [log],
    "--constants",
    '{"servers":["1","2"]}',
  );
  expect(stdout).toContain('the fields level, code; 1 line without "does" or any state');
  expect(status).toBe(0);
});

const MISSPELLED_STEP_FIELDS = ["dose", "Does", "aftre", "befor"];
const MISSPELLED_OTHER_FIELDS = ["arg", "arguments", "tiem"];

test.each([
  ...MISSPELLED_STEP_FIELDS.map((field) => [field, { level: "INFO" }] as const),
  ...MISSPELLED_OTHER_FIELDS.flatMap((field) =>
    [{ does: "stutter" }, { before: {} }, { after: {} }].map((line) => [field, line] as const),
  ),
])("the field %s is an error on the line %j", async (field, line) => {
  const { status, stderr } = await conform("two-phase-commit/2", [[{ ...line, [field]: {} }]]);
  expect(stderr).toContain(`unknown field "${field}"; did you mean`);
  expect(status).toBe(2);
});

test.each(MISSPELLED_OTHER_FIELDS)(
  "a line with the field %s is skipped if it is not a step",
  async (field) => {
    const log = [{ level: "INFO", [field]: {} }, { does: "timeout" }];
    const { status, stdout } = await conform("raft-disk", [log], "--constants", '{"servers":2}');
    expect(stdout).toContain('1 line without "does" or any state');
    expect(status).toBe(0);
  },
);

const COMMIT = ["--constants", '{"participants":["p"],"presumed":"abort","crashes":"everybody"}'];
const DECISION = { type: "Decision", to: "p", decision: "commit" };
const commit = (txn: string) =>
  [
    step("coordinatorAsksForVotes"),
    step("participantPrepares", { p: "p" }),
    step("participantFlushes", { p: "p" }),
    step("participantVotesYes", { p: "p" }),
    step("coordinatorReceivesYes", { m: { type: "Vote", from: "p", vote: "yes" } }),
    step("coordinatorDecidesCommit"),
    step("coordinatorFlushes"),
    step("coordinatorSendsDecision", { p: "p", decision: "commit" }),
    step("participantReceivesDecision", { m: DECISION }),
  ].map((line) => ({ ...line, txn }));
const RESTART = [step("coordinatorCrashes"), step("coordinatorRestarts")];

test("a participant that has committed may ignore the presumed abort for its delayed question", async () => {
  const untilDecision = commit("t1").toSpliced(4, 0, {
    ...step("participantInquires", { p: "p" }),
    txn: "t1",
  });
  const rest = [
    step("participantFlushes", { p: "p" }),
    step("participantAcknowledges", { m: DECISION }),
    step("coordinatorReceivesAck", { m: { type: "Ack", from: "p" } }),
    step("coordinatorEnds"),
    step("coordinatorPresumes", { m: { type: "Inquiry", from: "p" } }),
  ];
  const check = async (state: string) => {
    const after = { participant: { p: { state } } };
    const late = step("participantReceivesDecision", { m: { ...DECISION, decision: "abort" } });
    const log = [...untilDecision, ...rest, { ...late, after }];
    return (await conform("two-phase-commit-recovery", [log], ...COMMIT)).status;
  };
  expect([await check("committed"), await check("aborted")]).toEqual([0, 1]);
});

/** Returns the lines as one log, or as a log for the coordinator and one for the participant. */
const LAYOUTS = {
  "one log": (lines: readonly { does: string }[]) => [lines],
  "a log for each node": (lines: readonly { does: string }[]) =>
    ["coordinator", "participant"].map((node) => lines.filter(({ does }) => does.startsWith(node))),
};

for (const [layout, toLogs] of Object.entries(LAYOUTS)) {
  const check = (lines: readonly { does: string }[], ...flags: string[]) =>
    conform("two-phase-commit-recovery", toLogs(lines), ...COMMIT, "--split-by", "txn", ...flags);
  const send = (decision: string) =>
    step("coordinatorSendsDecision", { p: "p", decision }, { txn: "t1" });

  test(`in ${layout}, a resent commit conforms, and an abort after it diverges`, async () => {
    const both = commit("t1").flatMap((line, i) => [line, commit("t2")[i]]);
    const resent = await check(
      [...both, ...RESTART, send("commit"), ...commit("t3")],
      "--complete",
    );
    expect(resent.stdout).toMatch(/runs +3, split by txn.*coordinatorCrashes 1,.* steps=30 /s);
    expect(resent.status).toBe(0);
    const aborted = await check([...both, ...RESTART, send("abort")]);
    expect(aborted.stdout).toContain("in the run with txn=t1");
    expect(aborted.status).toBe(1);
  });

  test(`in ${layout}, a crash without a key reaches the open transactions`, async () => {
    const asks = [
      ...commit("t1").slice(0, 3),
      step("participantInquires", { p: "p" }, { txn: "t1" }),
    ];
    const presumes = step(
      "coordinatorPresumes",
      { m: { type: "Inquiry", from: "p" } },
      { txn: "t1" },
    );
    expect((await check([...asks, ...RESTART, presumes])).status).toBe(0);
    const { status, stdout } = await check([...asks, presumes]);
    expect(stdout).toContain("coordinatorCrashes() and then coordinatorRestarts()");
    expect(status).toBe(1);
  });

  test(`in ${layout}, an unfinished transaction is reported, and fails with --complete`, async () => {
    const lines = [...commit("t1"), ...commit("t2").slice(0, -1)];
    expect(await check(lines)).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/unfinished +txn=t2: .*participant\[p\].state is prepared/),
    });
    expect(await check(lines, "--complete")).toMatchObject({
      status: 1,
      stdout: expect.stringContaining("class=unfinished"),
    });
  });

  test(`in ${layout}, a step of the protocol without a key is an error`, async () => {
    const { status, stderr } = await check([...commit("t1"), step("coordinatorFlushes")]);
    expect(stderr).toContain('has no value in the field "txn"');
    expect(status).toBe(2);
  });
}

test("the key may be among the arguments", async () => {
  const log = [1, 2].map((txn) => step("abort", { rm: "rm1", txn }));
  const { stdout } = await conform(
    "transaction-commit/2",
    [log],
    "--split-by",
    "args.txn",
    "--json",
  );
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "conforms", runs: 2 });
});

test("--invariants end finds a violation in the last state, and never finds none", async () => {
  const spec = join(folder, "counter.mjs");
  writeFileSync(
    spec,
    `import { range, spec } from ${JSON.stringify(pathToFileURL(built("specs/language/index.ts")).href)};
    export const counter = () => spec({ name: "counter", state: { n: range(0, 3) }, init: { n: 0 },
      actions: { add: { effect: (s) => { s.n++; } } }, invariants: { isZero: (s) => s.n === 0 } });`,
  );
  const check = (when: string) =>
    conform(`${spec}#counter`, [[step("add")]], "--constants", "{}", "--invariants", when);
  expect(await check("end")).toMatchObject({
    status: 1,
    stdout: expect.stringContaining("isZero"),
  });
  expect(await check("never")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("not checked"),
  });
});

test("a report names every false condition, and shows the entry that the guard read", async () => {
  const entries = Array.from({ length: 9 }, (_, value) => step("appendEntry", { i: "a", value }));
  const reelection = [
    step("stepDown", { i: "a" }),
    ...ELECTION.with(1, step("updateTerm", { i: "b", term: 2 })),
  ];
  const log = [
    ...ELECTION,
    ...entries,
    ...reelection,
    step("advanceCommitIndex", { i: "a", index: 4 }),
  ];
  const { stdout } = await conform("raft-disk", [log], ...RAFT);
  expect(stdout).toContain("also false: ownTerm");
  expect(stdout).toMatch(/… 3 more, .*value: 3,.*… 5 more/);
});

test("a divergence suggests splitting the log by a field that was ignored", async () => {
  const { stdout } = await conform("two-phase-commit/2", [
    [step("tmAbort", {}, { txn: 1 }), step("tmCommit", {}, { txn: 2, level: "INFO" })],
  ]);
  expect(stdout).toContain("ignored fields: txn. If one names a transaction");
});

test("the constants of raft-disk, given to raft, lead to raft-disk", async () => {
  expect((await conform("raft", [ELECTION], ...RAFT)).stderr).toContain("name the spec raft-disk");
});
