// Puts the nodes of this folder's tests on a virtual clock, network and disk.
import { vi } from "vitest";
import { retentionLimits } from "../../../../impl/kit/retention.ts";
import { sizeLimits } from "../../../../impl/kit/size-limits.ts";

vi.mock("node:fs", async () => (await import("./virtual-disk.ts")).callbacks);
vi.mock("node:fs/promises", async () => (await import("./virtual-disk.ts")).promises);
vi.mock("node:timers/promises", async () => ({
  setTimeout: (await import("./virtual-clock.ts")).sleep,
}));

vi.mock("../../../../impl/runtime/tcp/tls.ts", async (original) => {
  const { openSocket, createListener } = await import("./virtual-network.ts");
  return { ...(await original<object>()), openSocket, createListener };
});

// A virtual host is a name that no name service knows. Only 0.0.0.0 counts as open to other machines.
vi.mock(import("../../../../impl/runtime/tcp/exposure.ts"), async (original) => {
  const real = await original();
  const resolveNodeBinding: typeof real.resolveNodeBinding = async (address, protection) =>
    address.host === "0.0.0.0"
      ? real.resolveNodeBinding(address, protection)
      : { address, isExposed: false };
  return { ...real, resolveNodeBinding };
});
vi.mock("node:dns/promises", () => ({
  lookup: async (address: string) => ({ address, family: 4 }),
}));

// The lock of a folder is a real socket.
vi.mock("../../../../impl/runtime/wal/lock.ts", async (original) => ({
  ...(await original<object>()),
  lockDirectory: async () => ({ release: async () => {} }),
}));

// With these limits, kilobytes cause the checkpoints, streams and evictions that need megabytes.
Object.assign(sizeLimits, {
  slackBytes: 2 ** 14,
  maxUnstreamedSize: 2 ** 13,
  partSize: 2 ** 12,
  maxResentSize: 2 ** 11,
});
Object.assign(retentionLimits, { commands: 2 ** 15, results: 2 ** 15 });

// Compiling the same schemas at each start of a node would take a quarter of the time.
vi.mock(import("../../../../impl/kit/schema.ts"), async (original) => {
  const real = await original();
  const cache: { parts: unknown[]; union: ReturnType<typeof real.compiledUnionOf> }[] = [];
  const compiledUnionOf: typeof real.compiledUnionOf = (variants) => {
    const parts = Object.entries(variants).flat();
    let entry = cache.find(
      (old) => old.parts.length === parts.length && old.parts.every((part, i) => part === parts[i]),
    );
    if (!entry) cache.push((entry = { parts, union: real.compiledUnionOf(variants) }));
    return entry.union;
  };
  return { ...real, compiledUnionOf };
});
