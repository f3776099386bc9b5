// Installs the lowest version that each peer dependency's range admits, and runs the feature that needs it.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { built, top } from "../build.setup.ts";
import { realServer, startRealServer } from "../impl/services/key-value/redis/real-server.ts";
import { run } from "../package/install.ts";
import { mySpec } from "../package/user-project.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const { scripts, devDependencies, ...manifest } = JSON.parse(
  readFileSync(join(top, "package.json"), "utf8"),
);
const folder = temporaryFolder("suite");
const project = join(folder, "project");
const main = join(project, "node_modules/quorate", manifest.bin.quorate);

/** Runs a command in the project, and returns its output if it succeeds. */
const succeed = (command: string, ...args: string[]): string => {
  const { status, output } = run(project, command, ...args);
  expect(status, output).toBe(0);
  return output;
};

beforeAll(() => {
  const oldest = Object.entries<string>(manifest.peerDependencies).map(([name, range]) => {
    expect(range, `the range of ${name} starts with an exact lower bound`).toMatch(
      /^>=\d+\.\d+\.\d+\S*$/,
    );
    return `${name}@${range.slice(">=".length)}`;
  });
  const copy = join(folder, "quorate");
  cpSync(built("."), join(copy, "dist"), { recursive: true });
  writeFileSync(join(copy, "package.json"), JSON.stringify(manifest));
  mkdirSync(project);
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ name: "project", private: true, type: "module" }),
  );
  succeed(
    "npm",
    "install",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
    "--install-links",
    "--save-exact",
    copy,
    ...oldest,
  );
  writeFileSync(join(project, "lock.ts"), mySpec);
});

test("PGlite runs a query with each strategy", () => {
  writeFileSync(
    join(project, "orders.csv"),
    "id;customer;day\n1;1;04.03.2024\n2;2;05.03.2024\n3;77;06.03.2024\n",
  );
  writeFileSync(
    join(project, "query.js"),
    `import { openTables } from "quorate/queries";
    const rows = Array.from({ length: 1000 }, (_, id) => ({ id, name: "customer " + id }));
    const customers = { columns: { id: "int", name: "text" }, key: "id", site: "b", rows };
    const orders = { columns: { id: "int", customer: "int", day: "date" }, key: "id", site: "a", rows: "orders.csv", dateOrder: "DMY" };
    const tables = await openTables({ tables: { orders, customers } });
    const sql = "select name, day from orders o join customers c on customer = c.id where o.id = 1";
    for (const { strategy } of (await tables.plan(sql)).strategies)
      console.log(strategy, JSON.stringify((await tables.query(sql, { strategy })).rows));
    await tables.close();`,
  );
  expect(succeed(process.execPath, "query.js").trim().split("\n")).toEqual(
    ["ship-whole", "push-down", "semi-join", "bloom", "broadcast"].map(
      (name) => `${name} [["customer 1","2024-03-04"]]`,
    ),
  );
});

test("Vitest runs the tests of a spec, and the matchers", () => {
  writeFileSync(
    join(project, "lock.test.ts"),
    `import "quorate/conformance";
    import { testSpecs } from "quorate/vitest";
    import { expect, test } from "vitest";
    import { two } from "./lock.ts";
    testSpecs(import("./lock.ts"));
    test("matcher", () => expect(two).toHold(), 60_000);`,
  );
  const output = succeed(
    process.execPath,
    "node_modules/vitest/vitest.mjs",
    "run",
    "--reporter=verbose",
  );
  expect(output).toContain("exclusive");
  expect(output).toContain("matcher");
});

test("fast-check generates and shrinks the traces of a spec", () => {
  writeFileSync(
    join(project, "traces.ts"),
    `import fc from "fast-check";
    import { traces } from "quorate/fast-check";
    import { two } from "./lock.ts";
    const { counterexample } = fc.check(fc.property(traces(two), ({ steps }) => steps.length < 2));
    console.log(counterexample[0].steps.length);`,
  );
  expect(succeed(process.execPath, "--import", "tsx", "traces.ts").trim()).toBe("2");
});

test("Lua runs a script in the fake Redis", () => {
  writeFileSync(
    join(project, "script.js"),
    `import { explore, fakeRedis } from "quorate/async";
    const replies = new Set();
    const { verdict } = await explore(async (world) => {
      replies.add(await fakeRedis(world).ioredis().eval("return redis.call('incrby', 'n', 6 / 2)", 0));
    });
    console.log(verdict, ...replies);`,
  );
  expect(succeed(process.execPath, "script.js").trim()).toBe("verified 3");
});

test("BullMQ, ioredis and DuckDB check a spec on a cluster", async () => {
  if (realServer === undefined) throw new Error("Install redis-server to run this test.");
  const redis = await startRealServer(realServer);
  const flags = [
    "--cluster",
    `redis://${redis.address.host}:${redis.address.port}`,
    "--store",
    "store",
  ];
  const start = (...args: string[]) => {
    const child = spawn(process.execPath, [main, ...args, ...flags], { cwd: project });
    onTestFinished(() => void child.kill("SIGKILL"));
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const)
      child[name].on("data", (chunk) => (output[name] += chunk));
    return { child, output, closed: once(child, "close") };
  };
  onTestFinished(() => redis.close());
  // The worker starts late, because only a check that has to wait counts the workers.
  const check = start(
    "check",
    "two-phase-commit",
    "--constants",
    '{"resourceManagers":3}',
    "--json",
    "--time",
    "120",
  );
  await Promise.race([once(check.child.stderr, "data"), check.closed]);
  expect(check.output.stderr, check.output.stdout).toContain("waiting for a worker");
  const worker = start("worker");
  await Promise.race([check.closed, worker.closed]);
  expect(check.output.stdout, worker.output.stderr).toContain('"verdict":"verified"');
  expect(JSON.parse(check.output.stdout).states).toBe(288);
  worker.child.kill("SIGTERM");
  expect(await worker.closed, worker.output.stderr).toEqual([0, null]);
});
