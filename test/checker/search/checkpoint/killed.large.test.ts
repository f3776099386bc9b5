import { mkdtempSync, readdirSync, rmSync, watch } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { quorate, start } from "../../cli/quorate.ts";

const TARGET = "two-phase-commit/8";

test("a killed process resumes from its checkpoint, and gives the same result", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-killed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { child, ended } = start(folder, "check", TARGET, "--checkpoint", "kept", "--json");
  const isWritten = () => {
    try {
      return readdirSync(join(folder, "kept"), { recursive: true }).some((file) =>
        String(file).endsWith("search.json"),
      );
    } catch {
      return false;
    }
  };
  const watcher = watch(folder, { recursive: true }, () => {
    if (isWritten()) child.kill("SIGKILL");
  });
  const { status } = await ended;
  watcher.close();
  expect(status).toBeNull();
  const resultOf = ({ stdout }: { readonly stdout: string }) => JSON.parse(stdout);
  const uninterrupted = resultOf(await quorate(folder, "check", TARGET, "--json"));
  const { checkpoint, ...rest } = resultOf(
    await quorate(folder, "check", TARGET, "--checkpoint", "kept", "--json"),
  );
  expect(checkpoint.from).toBeGreaterThan(0);
  expect(checkpoint.from).toBeLessThan(uninterrupted.states);
  const noMeasurements = {
    seconds: 0,
    statesPerSecond: 0,
    generatedPerSecond: 0,
    bytesPerState: 0,
  };
  expect({ ...rest, ...noMeasurements }).toEqual({ ...uninterrupted, ...noMeasurements });
});
