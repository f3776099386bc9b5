// Runs nodes as child processes, to test signals, exit statuses and crashes. In their sample
// protocol, a and b keep the same sum on both disks.
// `startProcess(name, folder, port, "new" | "old", diskFault?)` creates a new log or expects an old
// one.
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { add, adderClient, sum } from "./nodes.ts";
import { type NodeProcess, startProcess } from "./processes.ts";

const ANY_PORT = 0;

/** The lines on stderr, with placeholders for what varies. Port 9 is that of an absent peer. */
const linesOf = (process: NodeProcess): string[] =>
  process
    .stderr()
    .trimEnd()
    .split("\n")
    .map((line) => line.replace(/^\d{4}-\d\d-\d\dT[\d:.]+Z /, "TIME "))
    .map((line) =>
      line.replace(/[0-9a-f]{32}/g, "INCARNATION").replace(/127\.0\.0\.1:(?!9\b)\d+/g, "ADDRESS"),
    );

describe("a node process", () => {
  test("stops on SIGTERM and SIGINT, logs to stderr, and restarts from its disk", async () => {
    const data = join(temporaryFolder(), "a");
    const first = startProcess("a", data, ANY_PORT, "new");
    await first.address;
    await until("an attempt to reach its peer", () => first.stderr().includes("cannot reach b"));
    first.child.kill("SIGTERM");
    expect(await first.ended).toEqual({ status: 0, signal: null });

    // The number of connection attempts depends on timing, so keep only the first.
    const lines = linesOf(first).filter((line) => !/attempt ([2-9]|\d\d)/.test(line));
    expect(lines).toEqual([
      "TIME a created a new log, incarnation INCARNATION",
      "TIME a listening at ADDRESS",
      "TIME a cannot reach b at 127.0.0.1:9: ECONNREFUSED (attempt 1)",
      "TIME a stopping",
      "TIME a stopped",
    ]);

    // A second process opens the same log.
    const second = startProcess("a", data, ANY_PORT, "old");
    await second.address;
    second.child.kill("SIGINT");
    expect(await second.ended).toEqual({ status: 0, signal: null });
    expect(linesOf(second)[0]).toBe(
      "TIME a opened the log of incarnation INCARNATION: 0 records, up to record 0",
    );
  });

  test("exits at once on a second signal if its disk hangs", async () => {
    const process = startProcess("a", join(temporaryFolder(), "a"), ANY_PORT, "new", "hangs");
    const client = adderClient([await process.address]);
    const answer = client.request(add(1), { timeoutMs: 60_000 }).catch((error: Error) => error);
    // Requests are handled in order, so this reply shows that the add has arrived.
    await client.request({ type: "Toss", of: 1 });
    process.child.kill("SIGINT");
    await until("it begins to stop", () => process.stderr().includes("stopping"));
    process.child.kill("SIGINT");

    // 130 is the conventional status after SIGINT.
    expect(await process.ended).toEqual({ status: 130, signal: null });
    await client.close();
    expect(await answer).toMatchObject({ outcome: "unknown" });
  });

  test("exits with status 1 and logs the error when its disk fails", async () => {
    const process = startProcess("a", join(temporaryFolder(), "a"), ANY_PORT, "new", "fails");
    const client = adderClient([await process.address]);
    const answer = client.request(add(1), { timeoutMs: 60_000 }).catch((error: Error) => error);
    expect(await process.ended).toEqual({ status: 1, signal: null });
    await client.close();
    expect(await answer).toMatchObject({ outcome: "unknown" });
    expect(linesOf(process).find((line) => line.includes("failed"))).toMatch(
      /^TIME a failed: The log in .* has failed: EIO: i\/o error, fdatasync\. Stop the process/,
    );
  });

  test("exits with status 2 and logs the reason when it cannot start", async () => {
    const process = startProcess("a", join(temporaryFolder(), "a"), ANY_PORT, "old");
    expect(await process.ended).toEqual({ status: 2, signal: null });
    expect(linesOf(process)).toEqual([
      expect.stringMatching(
        /^TIME a cannot start: .* holds no log\. If node a of cluster two has never run/,
      ),
    ]);
  });
});

/** Starts two processes that can be killed and restarted at the same addresses. */
const startCluster = async () => {
  const data = temporaryFolder();
  const start = (self: "a" | "b", port: number, age: "new" | "old") =>
    startProcess(self, join(data, self), port, age);
  const running = { a: start("a", ANY_PORT, "new"), b: start("b", ANY_PORT, "new") };
  const at: Record<"a" | "b", Address> = { a: await running.a.address, b: await running.b.address };
  const introduce = (self: "a" | "b") => {
    const peer = self === "a" ? "b" : "a";
    running[self].setPeerAddress(peer, at[peer]);
  };
  introduce("a");
  introduce("b");
  return {
    at,
    running,
    kill: async (self: "a" | "b") => {
      running[self].child.kill("SIGKILL");
      expect((await running[self].ended).signal).toBe("SIGKILL");
    },
    restart: async (self: "a" | "b") => {
      running[self] = start(self, at[self].port, "old");
      await running[self].address;
      introduce(self);
    },
  };
};

test("SIGKILL of either node under load loses no acknowledged write and applies none twice", async () => {
  const { at, kill, restart, running } = await startCluster();
  const clients = [at.a, at.b, at.a, at.b].map((address) => adderClient([address]));

  // The clients keep adding distinct amounts, so a lost or repeated one changes the total.
  let [answered, submitted, isDone] = [0, 0, false];
  let expectedTotal = 0;
  const work = clients.map(async (client) => {
    while (!isDone) {
      const amount = ++submitted;
      expectedTotal += amount;
      await client.request(add(amount), { timeoutMs: 120_000 });
      answered++;
    }
  });

  // Kill and restart one node at a time, with some progress in between.
  for (const self of ["a", "b"] as const) {
    const before = answered;
    await until("more is answered", () => answered > before + 20);
    await kill(self);
    await restart(self);
  }
  isDone = true;
  await Promise.all(work);

  // Each node must recover the exact total from its disk.
  for (const self of ["a", "b"] as const) {
    await kill(self);
    await restart(self);
    expect(await adderClient([at[self]]).request(sum)).toEqual({
      type: "Total",
      total: expectedTotal,
    });
  }
  expect(answered).toBe(submitted);
  for (const self of ["a", "b"] as const) {
    running[self].child.kill("SIGTERM");
    expect((await running[self].ended).status).toBe(0);
  }
});
