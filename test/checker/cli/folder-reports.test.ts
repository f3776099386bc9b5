// Tests that nothing in a folder passes by omission: skipped files, load errors and warnings are
// printed, reach the CI reports, and can fail the run.
import { expect, test } from "vitest";
import { createProject, GATE } from "./create-project.ts";
import { runCli, runCliWithEnv } from "./run-cli.ts";
import { runCliProcess } from "./spawn-cli.ts";

const IMPORTS = 'import { instance, mutant } from "quorate"; import { gate } from "./gate.js";\n';
const GOOD = {
  "specs/gate.js": GATE,
  "specs/one.js": `${IMPORTS}export const one = instance(gate, { admits: 1 });`,
};
const NEVER_RUN = 'throw new Error("this file was run");';
const UNEXPORTED = `${IMPORTS}const two = instance(gate, { admits: 2 }); ${NEVER_RUN}`;
const SURVIVOR = `${IMPORTS}import { one } from "./one.js";
  export const stays = mutant(one, "stays", { actions: { leave: { effect() {} } }, breaks: "atMostOne" });`;

/** A program with a warning on line 4. */
const createProgram = (comment: string) => `import { instance, program, range } from "quorate";
const counter = () => program({ name: "counter", state: { n: range(0, 1) }, init: { n: 0 },
  processes: (process) => ({ worker: process({ once: {
    step: (s, me) => { if (s.n > 0) me.goto("done"); s.n = 1; }, ${comment}
  } }) }) });
export const [a, b] = ["a", "b"].map((name) => instance(counter, {}, { name }));
`;

const annotate = async (cwd: string, ...args: string[]) => {
  const environment = { GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: cwd, GITHUB_STEP_SUMMARY: "" };
  return runCliWithEnv(environment, cwd, "check", ...args);
};

test("a correct folder passes quietly", async () => {
  const cwd = createProject({
    ...GOOD,
    "specs/query.js": `export const sql = "select * from 'users'" + Buffer.from("text");`,
    "specs/shape.ts": 'import { Shape } from "only-types"; export const none: Shape[] = [];',
    "specs/view.js": 'import style from "./view.css"; import "node:future"; export default style;',
    "specs/view.css": "",
    "specs/index.js": `export * from "./one.js"; ${NEVER_RUN}`,
    "specs/one.test.js": `import { one } from "./one.js"; ${NEVER_RUN}`,
    "specs/one.spec.js": `import { check } from "quorate"; check(); ${NEVER_RUN}`,
    "specs/server.js": `export const pool = Pool.instance(); ${NEVER_RUN}`,
  });
  expect(await runCli(cwd, "check", "./specs", "--fail-on-warnings")).toMatchObject({
    status: 0,
    stderr: "",
  });
});

test("a flag that leaves a project's scenarios out says so", async () => {
  const cwd = createProject({
    ...GOOD,
    "specs/pay.scenario.js": `import "quorate/async"; ${NEVER_RUN}`,
  });
  expect((await runCli(cwd, "check", "--checkpoint", "saved")).stderr).toContain(
    "note: specs/pay.scenario.js is not checked, because --checkpoint leaves scenarios out.",
  );
});

test("an instance that two files export is checked once", async () => {
  const cwd = createProject({
    ...GOOD,
    "specs/all.js": 'import { one } from "./one.js"; export const all = [one].filter(Boolean);',
  });
  expect((await runCli(cwd, "check", "./specs")).stdout.match(/^verified/gm)).toHaveLength(1);
});

test("each candidate that is not checked is named with the reason", async () => {
  const cwd = createProject({
    ...GOOD,
    "specs/app.js": `import { follow } from "quorate"; export default follow(); ${NEVER_RUN}`,
    "specs/bugs.js": SURVIVOR,
    "specs/build/steps.js": GOOD["specs/one.js"].replace("./gate", "../gate"),
    "specs/dangling.js": 'import { gateFor } from "./moved.js"; export const two = gateFor(2);',
    "specs/large.js": `${IMPORTS}export default instance(gate, { admits: 3 }, { default: false });`,
    "specs/main.js": `import "./app.js"; ${NEVER_RUN}`,
    "specs/two.test.js": GOOD["specs/one.js"],
    "specs/unexported.js": UNEXPORTED,
  });
  const { status, stdout, stderr } = await runCli(cwd, "check", "specs");
  expect(status).toBe(2);
  expect(stdout).toMatch(/^verified gate\/1 .*^1 of 4 as /ms);
  expect(stderr.trimEnd().split("\n")).toEqual([
    "note: specs/bugs.js is not checked, because it exports only mutants, which quorate mutants checks.",
    "note: specs/large.js is not checked, because all its instances have default: false. Name the file to check them.",
    "note: specs/app.js is not checked, because it only uses Quorate, and exports no instance.",
    "error: specs/dangling.js:1: this file is not checked, because it imports ./moved.js, which does not exist.",
    "note: specs/two.test.js is not checked, because it is a test. Name the file to check it.",
    "error: specs/unexported.js:1: this file is not checked, because it exports no instance. Export one with: export const small = instance(spec, constants)",
    "error: specs/build/steps.js:1: this file is not checked, because the folder specs/build is searched only if you name it.",
    "If that is intended, put this comment on the line that is named: // quorate-accept: the reason",
  ]);
  expect((await runCli(cwd, "mutants", "./specs", "--if-present")).status).toBe(1);
});

/** Each of these is in a folder of its own, far from any spec. */
const UNRESOLVED = {
  unbuilt: "@shop/unbuilt",
  unlinked: "@shop/unlinked",
  alias: "@/moved",
  dotted: "../order.model",
  imports: "#moved",
};

test("a file that may get an instance from an import that resolves to nothing is an error", async () => {
  const callHelper = (specifier: string) =>
    `import { gateFor } from "${specifier}"; export const two = gateFor(2);`;
  const cwd = createProject({
    ...GOOD,
    ...Object.fromEntries(
      Object.entries(UNRESOLVED).map(([name, from]) => [`specs/${name}/it.ts`, callHelper(from)]),
    ),
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    "packages/unbuilt/package.json": '{ "main": "dist/index.js" }',
    "node_modules/@shop/unbuilt": "-> ../../packages/unbuilt",
    "lib/index.ts": 'export * from "@shop/unbuilt";',
    "specs/indirect.spec.ts": callHelper("../lib"),
    "specs/scripts/seed.js": 'import "./generated.js";',
  });
  const { status, stderr } = await runCli(cwd, "check", "./specs");
  for (const [name, from] of Object.entries(UNRESOLVED))
    expect(stderr).toContain(
      `error: specs/${name}/it.ts:1: this file is not checked, because it imports ${from}, which`,
    );
  const indirect = /^error: specs.indirect.spec.ts:1: .* lib.index.ts imports @shop.unbuilt, /m;
  expect(stderr).toMatch(indirect);
  expect(stderr).toContain("note: specs/scripts/seed.js is not checked, because it imports ./gen");
  expect(status).toBe(2);
  expect((await runCli(cwd, "check")).stderr).toMatch(indirect);
  expect((await runCli(cwd, "check", "./specs/unbuilt")).stderr).toContain("imports @shop/unbuilt");
  expect((await runCli(cwd, "check", "specs/unbuilt/it.ts")).stderr).toContain("build it first");
});

test("a file that cannot be loaded is in every report, and the others are still checked", async () => {
  const cwd = createProject({
    ...GOOD,
    "specs/broken.js": `${IMPORTS}export const two = instance(gate, { admits: MISSING });`,
  });
  const { status, stdout } = await annotate(cwd, "./specs");
  expect(status).toBe(2);
  expect(stdout).toMatch(/^verified gate\/1 .*^1 of 2 as /ms);
  expect(stdout).toMatch(/^::error file=specs\/broken.js,line=2,.*MISSING is not defined/m);
  const junit = await runCli(cwd, "check", "specs/broken.js", "--reporter", "junit");
  expect(junit.stdout).toMatch(/<testsuite name="specs\/broken.js".* errors="1".*MISSING/s);
  const sarif = await runCli(cwd, "check", "specs/broken.js", "--reporter", "sarif");
  const [{ tool, results }] = JSON.parse(sarif.stdout).runs;
  // GitHub's uploader adds these, and would keep ours.
  expect(sarif.stdout).not.toMatch(/automationDetails|partialFingerprints/);
  const text = { text: expect.stringMatching(/\w/) };
  expect(tool.driver.rules).toMatchObject([
    { id: results[0].ruleId, shortDescription: text, fullDescription: text, help: text },
  ]);
  const region = { startLine: 2, startColumn: 1, endLine: 2, endColumn: 56 };
  expect(results).toMatchObject([
    {
      level: "error",
      locations: [{ physicalLocation: { artifactLocation: { uri: "specs/broken.js" }, region } }],
    },
  ]);
});

test("an instance without its constants is told to pass them", async () => {
  const cwd = createProject({
    ...GOOD,
    "specs/one.js": `${IMPORTS}export default instance(gate);`,
  });
  expect((await runCli(cwd, "check", "./specs")).stderr).toMatch(
    /pass the constants .*\n +at specs.one.js:2/,
  );
});

test("a spec behind an index file, and an instance that is not exported, are errors in every report", async () => {
  const cwd = createProject({
    "specs/gate.js": GATE,
    "specs/orphan.js": GATE.replace("const gate", "const orphan").replace(
      "export const LIMIT",
      "const LIMIT",
    ),
    "specs/index.js": 'export * from "./gate.js"; export * from "./orphan.js";',
    "specs/one.js": `${GOOD["specs/one.js"].replace("./gate", "./index")}\nconst two = instance(gate, { admits: 2 });`,
  });
  const { stderr } = await runCli(cwd, "check", "./specs");
  expect(stderr.match(/^.* is not checked/gm)).toEqual([
    "error: specs/one.js:3: two is not checked",
    "error: specs/orphan.js:1: this file is not checked",
  ]);
  expect((await annotate(cwd, "./specs")).stdout).toMatch(/^::error file=specs.one.js,line=3,/m);
  const junit = await runCli(cwd, "check", "./specs", "--reporter", "junit");
  expect(junit.stdout).toMatch(/<testsuite name="specs\/orphan.js".* errors="1"/);
});

test("an error in the arguments is in the report too", async () => {
  const { status, stdout } = await runCli(
    createProject({}),
    "check",
    "./none",
    "--reporter",
    "junit",
  );
  expect(status).toBe(2);
  expect(stdout).toContain('<error message="no such folder');
});

test("warnings are in every report once, and fail the run only with the flag", async () => {
  const cwd = createProject({ "counter.js": createProgram("") });
  const listLevels = async (...flags: string[]) => {
    const sarif = await runCli(cwd, "check", ".", "--reporter", "sarif", ...flags);
    const junit = await runCli(cwd, "check", ".", "--reporter", "junit", ...flags);
    const { status, stdout } = await annotate(cwd, ".", ...flags);
    return {
      status,
      annotations: stdout.match(/^::\w+ file=[^,]+,line=\d+/gm),
      sarif: JSON.parse(sarif.stdout).runs[0].results.map(({ level }: { level: string }) => level),
      cases: junit.stdout.match(/name="\(warning\)/g)?.length,
      failures: /failures="(\d+)"/.exec(junit.stdout)![1],
    };
  };
  expect(await listLevels()).toEqual({
    status: 0,
    annotations: ["::warning file=counter.js,line=4"],
    sarif: ["warning"],
    cases: 1,
    failures: "0",
  });
  expect(await listLevels("--fail-on-warnings")).toEqual({
    status: 1,
    annotations: ["::error file=counter.js,line=4"],
    sarif: ["error"],
    cases: 1,
    failures: "1",
  });
  expect(await runCli(cwd, "check", "counter.js", "--json", "--fail-on-warnings")).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/1 warning:\n {2}counter.js:4: .*quorate-accept/s),
  });
});

test.for([
  ["// quorate-accept: it is meant", 0],
  ['/* quorate-accept "goto" */', 0],
  ['// quorate-accept "another warning"', 1],
  ["\n// quorate-accept", 1],
] as const)("after the comment %j, --fail-on-warnings exits with %i", async ([comment, status]) => {
  const cwd = createProject({
    "counter.js": createProgram(comment),
    "gate.js": `// quorate-accept: only the server uses it\r\n${GATE}`,
  });
  const result = await runCli(cwd, "check", ".", "--fail-on-warnings");
  expect(result.status).toBe(status);
  expect(result.stdout.includes("warning")).toBe(status === 1);
});

test("a comment accepts one warning of a scenario, in a .js file of a CommonJS project", async () => {
  const cwd = createProject({
    "package.json": '{ "type": "commonjs" }',
    "specs/idle.js": `import { scenario } from "quorate/async";
      // quorate-accept "never called"
      export const idle = scenario((world) => {
        const db = world.remote("db", { get() {}, set() {} });
        world.process("a", () => db.set().then(db.close));
      });`,
  });
  const { status, stdout, stderr } = await runCliProcess(
    cwd,
    "check",
    "./specs",
    "--fail-on-warnings",
  );
  expect(stderr).toMatch(/1 warning:\n {2}specs\/idle.js:3: db.close was used, but does not exist/);
  expect(stdout).toMatch(/^verified idle\/idle /m);
  expect(stdout).not.toContain("never called");
  expect(status).toBe(1);
  expect((await runCli(cwd, "mutants", "./specs", "--if-present")).status).toBe(0);
});

test("--fail-on-warnings repeats only the location of a printed warning", async () => {
  const cwd = createProject({ "counter.js": createProgram("") });
  const { stdout, stderr } = await runCli(cwd, "check", "counter.js#a", "--fail-on-warnings");
  expect(stdout).toContain("warning  counter.js:4: ");
  expect(stderr).toContain("1 warning:\n  counter.js:4 (see above)\n");
});

test("--json lists the warnings", async () => {
  const cwd = createProject({ "counter.js": createProgram("") });
  const { stdout } = await runCli(cwd, "check", "counter.js#a", "--json");
  expect(JSON.parse(stdout).warnings).toEqual([expect.stringMatching(/^counter.js:4: /)]);
});

test("a mistake that several instances share is one error at its line, in every report", async () => {
  const source = createProgram("").replace(/step: .*/, "step: ({ n }) => { n = 1; },");
  const cwd = createProject({ "counter.js": source });
  const { status, stdout } = await annotate(cwd, ".");
  expect(status).toBe(2);
  expect(stdout.match(/^::\w+ file=[^,]+,line=\d+/gm)).toEqual(["::error file=counter.js,line=4"]);
  const json = await runCli(cwd, "check", "counter.js#a", "--json");
  expect(JSON.parse(json.stdout).mistakes).toEqual([
    expect.stringMatching(/^counter.js:4: n is a copy/),
  ]);
});
