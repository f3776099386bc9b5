// Tests `quorate history`, which checks recorded client operations for consistency. In an event,
// `f` is the name of the operation. Exit status 3 means that the check did not finish.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCli } from "./run-cli.ts";

const folder = temporaryFolder("suite");

/** Writes a history that enqueues 1, 2 and 3, and then dequeues the given values. */
const writeQueueHistory = (name: string, ...dequeued: readonly (number | null)[]): string => {
  const events = [
    ...[1, 2, 3].map((value, i) => ({
      process: "in",
      f: "enqueue",
      value,
      start: 2 * i,
      end: 2 * i + 1,
    })),
    ...dequeued.map((value, i) => ({
      process: "out",
      f: "dequeue",
      value,
      start: 10 + 2 * i,
      end: 11 + 2 * i,
    })),
  ];
  const path = join(folder, name);
  writeFileSync(path, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  return path;
};

test("history exits with 0 if every file is consistent, and otherwise with 1", async () => {
  const [good, bad] = [
    writeQueueHistory("good.ndjson", 1, 2),
    writeQueueHistory("bad.ndjson", 2, 1),
  ];
  expect(await runCli(folder, "history", good)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^holds .*good.ndjson model=queue/),
  });
  expect(await runCli(folder, "history", good, bad)).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(
      /the value that was enqueued first was dequeued last[\s\S]*\nviolated .*bad.ndjson model=queue/,
    ),
  });
});

test("--json prints the result as data", async () => {
  const { stdout } = await runCli(
    folder,
    "history",
    writeQueueHistory("lost.ndjson", 1, null),
    "--json",
  );
  expect(JSON.parse(stdout)).toMatchObject({
    schema: 1,
    verdict: "violated",
    model: "queue",
    consistency: { linearizable: "violated", sequential: "holds" },
    violations: [
      {
        why: "a dequeue found the queue empty, but the queue held a value the whole time",
        operations: [{ lines: [2] }, { lines: [3] }, { lines: [5] }],
      },
    ],
  });
});

test("history exits with 2 for an invalid option or a missing file", async () => {
  const good = writeQueueHistory("good.ndjson", 1);
  expect(await runCli(folder, "history", good, "--model", "stack")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("Allowed choices are register,"),
  });
  expect(await runCli(folder, "history", good, "--consistency", "serializable")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining(
      'the level "serializable" is not available for the model queue',
    ),
  });
  expect(await runCli(folder, "history", join(folder, "none.ndjson"))).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("cannot read"),
  });
});

test("an invalid file gives exit status 2, and the other files are still checked", async () => {
  const broken = join(folder, "broken.ndjson");
  writeFileSync(
    broken,
    '{"process":1,"start":0,"end":1,"f":"acquire"}\n{"process":1,"start":2,"end":3,"f":"dequeue"}\n',
  );
  expect(
    await runCli(
      folder,
      "history",
      broken,
      writeQueueHistory("good.ndjson", 1),
      writeQueueHistory("bad.ndjson", 2),
    ),
  ).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^holds .*good.ndjson[\s\S]*\nviolated .*bad.ndjson/),
    stderr: expect.stringMatching(/broken.ndjson: no model has all of the operations/),
  });
});

test("--time stops a search, which reports its progress meanwhile", async () => {
  // No subset of these even amounts is odd, and the search has to try them all.
  const adds = Array.from({ length: 40 }, (_, i) => ({
    process: i,
    f: "add",
    value: 2 ** (i + 1),
    start: 0,
    end: 9,
  }));
  const events = [...adds, { process: "reader", f: "read", value: 2 ** 40 + 1, start: 1, end: 2 }];
  writeFileSync(join(folder, "hard.json"), JSON.stringify(events));
  expect(await runCli(folder, "history", join(folder, "hard.json"), "--time", "1.2")).toMatchObject(
    {
      status: 3,
      stdout: expect.stringMatching(/\nincomplete .*model=counter/),
      stderr: expect.stringMatching(
        /hard.json: checking linearizable, [\d,]+ steps in \d+ s of 1.2 s/,
      ),
    },
  );
});
