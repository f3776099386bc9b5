// Tests `quorate check --watch` in a real process. lamp.ts is a spec of a counter with the
// invariant `n <= 3`.
import type { ChildProcess } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { built, builtCommand } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { ROOT, spawnCli } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

/** Returns a function that waits for a pattern and gives the output since the last call. */
const listen = (child: ChildProcess) => {
  let buffered = "";
  return (pattern: RegExp) =>
    new Promise<string>((resolve) => {
      const checkOutput = () => {
        const at = buffered.search(pattern);
        if (at < 0) return;
        child.stdout!.off("data", onData);
        child.stderr!.off("data", onData);
        const output = buffered;
        buffered = "";
        resolve(output);
      };
      const onData = (chunk: Buffer) => {
        buffered += chunk;
        checkOutput();
      };
      child.stdout!.on("data", onData);
      child.stderr!.on("data", onData);
    });
};

test("--watch rechecks only the targets that depend on the saved file", async () => {
  // Set up a project with two targets: lamp/3 in lamp.ts, and lamp/2 in other.ts, which imports it.
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(dirname(builtCommand), "../../.."), join(cwd, "node_modules/quorate"));
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  copyFileSync(join(ROOT, "test/checker/testing/lamp.ts"), join(cwd, "lamp.ts"));
  const text = readFileSync(join(cwd, "lamp.ts"), "utf8").replace(/from ".*"/, 'from "quorate"');
  writeFileSync(join(cwd, "lamp.ts"), text);
  writeFileSync(
    join(cwd, "other.ts"),
    'import { instance } from "quorate";\nimport { lamp } from "./lamp.ts";\nexport const six = instance(lamp, { most: 2 }, { outOfReach: ["bright"] });\n',
  );
  writeFileSync(join(cwd, "lamp.ts"), text.replace("const lamp =", "export const lamp ="));

  const { child, ended } = spawnCli(cwd, "check", "./lamp.ts#three", "./other.ts", "--watch");
  const waitForOutput = listen(child);
  const READY = /^watching 2 files; press Ctrl-C to stop$/m;
  expect(await waitForOutput(READY)).toMatch(/^verified lamp\/3 [\s\S]*^verified lamp\/2 /m);

  // Saving other.ts rechecks only its own target.
  writeFileSync(join(cwd, "other.ts"), `${readFileSync(join(cwd, "other.ts"), "utf8")}// saved\n`);
  const afterSave = await waitForOutput(READY);
  expect(afterSave).toMatch(/^other.ts saved\n[\s\S]*^verified lamp\/2 /m);
  expect(afterSave).not.toContain("lamp/3");

  // A syntax error is reported, and the skipped targets are checked once it is fixed.
  writeFileSync(join(cwd, "lamp.ts"), "export const {");
  expect(await waitForOutput(READY)).toContain("cannot load");
  writeFileSync(
    join(cwd, "lamp.ts"),
    text.replace("const lamp =", "export const lamp =").replace("s.n <= 3", "s.n <= 2"),
  );
  expect(await waitForOutput(READY)).toMatch(/^violated lamp\/3 [\s\S]*^verified lamp\/2 /m);

  child.kill("SIGINT");
  expect((await ended).status).toBe(0);
});

test.each(["module", "commonjs"])(
  "imports are followed as the loader resolves them, in a package of type %s",
  async (type) => {
    const project = join(cwd, type);
    mkdirSync(join(project, "lib"), { recursive: true });
    const write = (file: string, text: string) => writeFileSync(join(project, file), text);
    const mapFloorTo = (file: string) =>
      write("tsconfig.json", JSON.stringify({ compilerOptions: { paths: { "@floor": [file] } } }));

    // The spec counts from 0 to 9, and must stay between `floor` and `limit`. It imports one
    // through the paths of tsconfig.json, and the other through the imports of package.json.
    write("package.json", JSON.stringify({ type, imports: { "#limit": "./lib/limit.ts" } }));
    mapFloorTo("./lib/floor.ts");
    write("lib/limit.ts", "export const limit = 100;");
    write("lib/floor.ts", "export const floor = 0;");
    write("lib/high-floor.ts", "export const floor = 1;");
    write(
      "gauge.ts",
      `import { instance, range, spec } from "${built("specs/language/index.ts")}";
    import { limit } from "#limit";
    import { floor } from "@floor";
    export const one = instance(() => spec({
      name: "gauge", state: { x: range(0, 9) }, init: { x: 0 },
      actions: { turn: { effect: (s) => { s.x = (s.x + 1) % 10; } } },
      invariants: { low: (s) => s.x < limit, high: (s) => s.x >= floor },
    }), {});`,
    );
    const { child, ended } = spawnCli(project, "check", "./gauge.ts", "--watch");
    const waitForOutput = listen(child);
    /** Makes a change, and returns the output of the check that follows. */
    const after = (change: () => void) => {
      change();
      return waitForOutput(/^watching \d+ files?;/m);
    };
    const save = (file: string, text: string) => after(() => write(file, text));

    expect(await after(() => {})).toMatch(/^verified [\s\S]*^watching 3 files/m);
    expect(await save("lib/limit.ts", "export const limit = 5;")).toMatch(/^violated /m);

    // A new import is missing at first, then broken, and then right.
    expect(await save("lib/limit.ts", 'export { limit } from "./new.ts";')).toContain(
      "cannot load",
    );
    expect(await save("lib/new.ts", "export const {")).toContain("cannot load");
    expect(await save("lib/new.ts", "export const limit = 100;")).toMatch(/^verified /m);

    // The aliased file, the alias itself and a deleted import each trigger a check.
    expect(await save("lib/floor.ts", "export const floor = -1;")).toMatch(/^verified /m);
    expect(await after(() => mapFloorTo("./lib/high-floor.ts"))).toMatch(/^violated /m);
    expect(await after(() => rmSync(join(project, "lib/new.ts")))).toContain("cannot load");
    child.kill("SIGINT");
    expect((await ended).status).toBe(0);
  },
);
