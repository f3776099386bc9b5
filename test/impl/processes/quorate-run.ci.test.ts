// Starts nodes with `quorate run`, and kills them with SIGKILL while clients use them. `runCommand`
// runs `quorate`, and returns its exit status and output.
//
// The site "bank" coordinates transfers between the stores "east" and "west", and `bank.check()`
// compares the balances with the reported outcomes.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { isLarge } from "../../large.ts";
import { until } from "../../support/until.ts";
import { openBank, SITES } from "./bank.ts";
import { readDecisions } from "./decisions.ts";
import { kill } from "./processes.ts";
import { runCommand, startCliCluster } from "./quorate-run.ts";

test("the quorum store serves with one of three replicas killed, which catches up after a restart", async () => {
  const { nodes, addresses, folderOf, start } = await startCliCluster(
    ["a", "b", "c"],
    "quorum-store",
    "--max-value",
    "70000",
  );
  const all = ["--at", Object.values(addresses).map(formatAddress).join()];
  const onlyC = ["--at", formatAddress(addresses.c)];
  expect(await runCommand("put", "colour", "blue", ...all)).toEqual([
    0,
    expect.stringMatching(/^written, as version 1 by [abc]$/),
  ]);
  expect(await runCommand("put", "long", "x".repeat(70_000), ...all)).toEqual([
    0,
    expect.stringMatching(/^written/),
  ]);
  expect(await runCommand("put", "long", "x".repeat(70_001), ...all)).toEqual([
    1,
    expect.stringContaining("at most 70000"),
  ]);
  await kill(nodes.c);
  expect(await runCommand("get", "colour", ...all)).toEqual([0, "blue"]);
  expect(await runCommand("put", "colour", "green", ...all)).toEqual([
    0,
    expect.stringMatching(/^written, as version 2 by [ab]$/),
  ]);
  expect(await runCommand("put", "shape", "round", ...all)).toEqual([
    0,
    expect.stringMatching(/^written, as version 1 by [ab]$/),
  ]);

  await start("c");
  expect(await runCommand("get", "colour", ...onlyC)).toEqual([0, "green"]);
  const status = [
    "status",
    "--at",
    `${formatAddress(addresses.c)},${formatAddress(await findFreeAddress())}`,
  ];
  expect(await runCommand(...status)).toEqual([
    3,
    expect.stringMatching(/^c at .*: quorum-store 2, cluster quorate\n {2}role +replica/),
  ]);
  const log = () =>
    readdirSync(folderOf("c"))
      .filter((name) => name.endsWith(".wal"))
      .map((name) => readFileSync(join(folderOf("c"), name), "latin1"))
      .join();
  await until("c has caught up on disk", () => log().includes("green") && log().includes("round"));
  await kill(nodes.a);
  await kill(nodes.b);
  const localRead = [...onlyC, "--read", "1", "--no-write-back"];
  expect(await runCommand("get", "colour", ...localRead)).toEqual([0, "green"]);
  expect(await runCommand("get", "shape", ...localRead)).toEqual([0, "round"]);
  expect(await runCommand("get", "colour", ...onlyC)).toEqual([
    3,
    expect.stringContaining("1 of the 2 replicas"),
  ]);
  expect(await runCommand("put", "colour", "red", ...onlyC)).toEqual([
    1,
    expect.stringContaining("not written: 1 of the 2"),
  ]);
});

test("transfers go on while the coordinator and the stores are killed in turn; no money is lost", async () => {
  const { nodes, addresses, folderOf, start } = await startCliCluster(
    SITES,
    "two-phase-commit",
    "--coordinator",
    "bank",
  );
  const bank = await openBank(addresses);
  let isDone = false;
  const clients = [1, 2, 3].map(async (client) => {
    for (let i = 1; !isDone; i++) await bank.transfer(`${client}.${i}`, 1);
  });
  const committed = () =>
    [...bank.outcomes.values()].filter(({ outcome }) => outcome.type === "committed").length;
  const killed = [
    "bank",
    "east",
    ...(isLarge ? (["west", "west", "bank", "east"] as const) : []),
  ] as const;
  for (const site of killed) {
    const before = committed();
    await until("more is committed", () => committed() > before + 5);
    await kill(nodes[site]);
    await start(site);
  }
  isDone = true;
  await Promise.all(clients);
  await bank.check();
  for (const site of SITES) {
    nodes[site].child.kill(site === "bank" ? "SIGINT" : "SIGTERM");
    expect(await nodes[site].ended).toEqual({ status: 0, signal: null });
  }
  const sites = Object.values(await readDecisions(folderOf));
  expect(sites.filter((one) => new Set(Object.values(one)).size !== 1)).toEqual([]);
  expect(sites.filter(({ bank: decision }) => decision === "commit")).toHaveLength(committed());
});
