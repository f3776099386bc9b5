import { expect, onTestFinished, test, vi } from "vitest";
import { retentionLimits } from "../../../../impl/kit/retention.ts";
import { v1 as bank } from "../../kit/machine/bank.ts";
import { withCluster } from "./cluster.ts";

// A restore needs 350 to 800 bytes for each session, beside about 12 MB of code.
test.each([
  ["--max-old-space-size=80", 78_643],
  ["--max-old-space-size=4000 --max_old_space_size=48", 26_214],
])("a node with %s remembers no more sessions than a restore can hold", (options, sessions) =>
  withCluster("raft", async (cluster) => {
    const before = { ...retentionLimits };
    vi.stubEnv("NODE_OPTIONS", options);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      Object.assign(retentionLimits, before);
    });
    await cluster.create(["a"], bank);
    expect(retentionLimits.sessions).toBe(sessions);
  }),
);

test("the store's limits follow the old generation, and not V8's whole heap", async () => {
  vi.stubEnv("NODE_OPTIONS", "--max-old-space-size=128");
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.resetModules();
  const admission = await import("../../../../impl/storage/key-value/admission.ts");
  const history = await import("../../../../impl/storage/key-value/change-history.ts");
  expect(Math.floor(admission.MAX_STORE_BYTES / 2 ** 20)).toBe(27);
  expect(history.MAX_RETAINED_CHANGE_SIZE.value / 2 ** 20).toBe(3);
});
