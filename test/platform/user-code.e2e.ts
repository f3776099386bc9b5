// Tests that the user's code is loaded once, and is found in stack traces, however paths are spelt.
import { expect, test } from "vitest";
import { createProject, isWindows, QUORATE_SCRIPT, runInShell } from "./shell.ts";

/** If errors.ts is loaded twice, `instanceof` fails, and that hides the double charge. */
const PAYMENT_FILES = {
  "tsconfig.json": '{"files":[],"references":[{"path":"./tsconfig.app.json"}]}',
  "tsconfig.app.json": '{"compilerOptions":{"paths":{"@/*":["./src/*"]}},"include":["src"]}',
  "src/errors.ts": "export class Timeout extends Error {}",
  "src/pay.ts": `import { Timeout } from "@/errors";
    export const pay = (bank) =>
      bank.charge().catch((error) => (error instanceof Timeout ? bank.charge() : undefined));`,
  "src/pay.scenario.ts": `import { scenario } from "quorate/async";
    import { Timeout } from "./errors";
    import { pay } from "./pay";
    export const orders = scenario((world) => {
      let charges = 0;
      const bank = world.remote("bank", { charge: () => { if (++charges === 2) throw new Timeout(); } });
      for (const name of ["a", "b"]) world.process(name, () => pay(bank));
      world.invariant("oneChargeEach", () => charges <= 2);
    });`,
};

const DOUBLE_CHARGE = /oneChargeEach.*^violated /ms;

test.runIf(isWindows).each([
  ["the working directory", "small", "usual"],
  ["the target", "usual", "small"],
  ["both", "small", "small"],
])("a small drive letter in %s hides no violation", async (_, cwd, target) => {
  const project = createProject({
    ...PAYMENT_FILES,
    "start.cjs": `const usual = process.cwd();
      const small = usual[0].toLowerCase() + usual.slice(1);
      const args = ["${QUORATE_SCRIPT}", "check", ${target} + "/src/pay.scenario.ts"];
      require("child_process").spawnSync(process.execPath, args, { cwd: ${cwd}, stdio: "inherit" });`,
  });
  expect((await runInShell(project, "node start.cjs")).output).toMatch(DOUBLE_CHARGE);
});

test
  .runIf(isWindows || process.platform === "darwin")
  .each(["SRC/pay.scenario.ts", "./Src", "Src"])(
  "the capitals in the target %s hide no violation",
  async (target) => {
    const { output } = await runInShell(
      createProject(PAYMENT_FILES),
      `npx quorate check ${target}`,
    );
    expect(output).toMatch(DOUBLE_CHARGE);
  },
);

test("in Vitest, a failure has the line of the invariant, and the warnings", async () => {
  const project = createProject({
    "seats.test.ts": `import { assertHolds, instance, program, range } from "quorate";
      import { test } from "vitest";
      const seats = () => program({
        name: "seats", state: { sold: range(0, 1) }, init: { sold: 0 },
        processes: (process) => ({
          buyer: process({ once: { buy: (s, me) => { if (s.sold > 0) me.goto("done"); s.sold = 1; } } }),
        }),
        invariants: { unsold: (s) => s.sold === 0 },
      });
      test("seats", () => assertHolds(instance(seats, {})));`,
  });
  const { output } = await runInShell(project, "npx vitest run");
  expect(output).toContain("at seats.test.ts:8");
  expect(output).toMatch(/warning .*after goto/);
});

const APPLICATION_FILES = {
  "main.cjs": `require("http").createServer((_, response) => {
      setTimeout(() => {}, 60_000);
      response.end();
    }).listen(3000);`,
  "explore.js": `import { explore } from "quorate/async";
    const before = new Date(0).getTimezoneOffset();
    const result = await explore(async (world) => {
      const app = world.app("a", "main.cjs", { env: { TZ: "Pacific/Chatham" } });
      await world.together([app.request("POST /"), app.request("POST /")], { serial: true });
    });
    console.log(JSON.stringify({ ...result, offsetChange: new Date(0).getTimezoneOffset() - before }));`,
};

const exploreApplication = async () =>
  JSON.parse((await runInShell(createProject(APPLICATION_FILES), "node explore.js")).output);

test("an application's time zone ends with its scenario", async () => {
  expect(await exploreApplication()).toMatchObject({ verdict: "verified", offsetChange: 0 });
});

test("an application's timer is traced to its own line", async () => {
  const { warnings } = await exploreApplication();
  expect(warnings.join()).toContain("a timer of 60000 ms in a (main.cjs:2)");
});
