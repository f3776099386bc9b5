// The embedded `start…` functions warn of the options that they ignore.
import { expect, onTestFinished, test, vi } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { startCommitNode } from "../../../impl/commit/two-phase-commit/embedded.ts";
import { coordinator, raft, start } from "../../../impl/entries/commit-coordinator.ts";
import { startStore } from "../../../impl/replication/quorum-store/embedded.ts";
import { startDatabase } from "../../../impl/services/database/embedded.ts";
import { startRedis } from "../../../impl/services/redis/start-redis.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

type Options = { data: string };

const starters = {
  start: (options: Options) => start(raft(coordinator), options),
  startStore,
  startDatabase,
  startCommitNode: async (options: Options) => {
    const peers = { till: await findFreeAddress(), shop: await findFreeAddress() };
    return startCommitNode({ ...options, id: "till", coordinator: "till", peers });
  },
};

test.each<[keyof typeof starters, object, string[]]>([
  [
    "start",
    { initialize: true },
    ["initialize is unknown, and is ignored. Did you mean initialise?"],
  ],
  ["startStore", { write: 1 }, ["Did you mean config.write?"]],
  [
    "startStore",
    { config: { w: 1 } },
    ["config.w is unknown, and is ignored. Did you mean config.write?"],
  ],
  ["startStore", { config: { write: 1, retry: { times: 1 } }, unset: undefined }, []],
  ["startDatabase", { config: {} }, ["config is unknown, and is ignored. Use one of: data, "]],
  ["startDatabase", { isolation: "serializable" }, []],
  [
    "startCommitNode",
    { config: { milliseconds: { vote: [1, 2] } } },
    ["Did you mean config.milliseconds.votes?"],
  ],
])("%s with %j warns of exactly the unknown options", async (name, extra, expected) => {
  const lines: string[] = [];
  const options = { data: temporaryFolder(), log: (line: string) => lines.push(line), ...extra };
  await (await starters[name](options)).close();
  expect(lines.filter((line) => line.startsWith("WARNING: the option"))).toEqual(
    expected.map((text) => expect.stringContaining(text)),
  );
});

test("without a logger, the warning goes to standard error", async () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const options = { data: temporaryFolder(), timeout: 5 };
  await (await startStore(options)).close();
  expect(write).toHaveBeenCalledWith(expect.stringContaining("Did you mean timeoutMs?"));
});

test("startRedis warns of an unknown option", async () => {
  const options = { warn: vi.fn(), pass: "secret" };
  await (await startRedis({} as never, options)).close();
  expect(options.warn).toHaveBeenCalledWith(expect.stringContaining("Did you mean password?"));
});
