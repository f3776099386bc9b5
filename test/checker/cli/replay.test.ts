// A run that was saved is shown again, if the spec still allows it.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { expectGolden } from "../../golden.ts";
import { called } from "./called.ts";
import { folder, light, transcript } from "./folder.ts";
import { counters } from "./quorate.ts";

const cwd = folder();

describe("replay", () => {
  test("confirms a saved trace, and a line of JSON", async () => {
    const { stdout } = await called(cwd, "check", `${counters}#violated`);
    const [, file] = /quorate replay (\S+)/.exec(stdout) ?? [];
    expectGolden("cli/replay", transcript(await called(cwd, "replay", file), cwd));
    writeFileSync(
      join(cwd, "run.json"),
      (await called(cwd, "check", `${counters}#violated`, "--json")).stdout,
    );
    expect((await called(cwd, "replay", "run.json")).status).toBe(0);
  });

  test("does not confirm what the spec no longer does", async () => {
    await called(cwd, "check", `${counters}#violated`);
    const file = join(cwd, ".quorate/counters-violated.someoneLags.trace.json");
    const trace = JSON.parse(readFileSync(file, "utf8"));
    trace.steps[1].state.counter.counter1.count = 2;
    writeFileSync(join(cwd, "changed.json"), JSON.stringify(trace));
    expect((await called(cwd, "replay", "changed.json")).status).not.toBe(0);
  });

  test("finds the spec of a trace that was moved, by the way to it or where it is said to stand", async () => {
    writeFileSync(join(cwd, "light.ts"), light);
    await called(cwd, "check", "light.ts");
    const trace = JSON.parse(readFileSync(join(cwd, ".quorate/light-1.dark.trace.json"), "utf8"));
    const moved = { ...trace, module: pathToFileURL(join(cwd, "gone/light.ts")).href };
    writeFileSync(join(cwd, ".quorate/moved.json"), JSON.stringify(moved));
    writeFileSync(join(cwd, "far.json"), JSON.stringify({ ...moved, path: "../gone/light.ts" }));
    expect((await called(cwd, "replay", ".quorate/moved.json")).status).toBe(0);
    expect((await called(cwd, "replay", "far.json", "light.ts")).status).toBe(0);
    expect((await called(cwd, "replay", "far.json", "light.ts#one")).status).toBe(0);
    expect(await called(cwd, "replay", "far.json")).toMatchObject({
      status: 2,
      stderr:
        "quorate: cannot find light/1 in the catalogue, and there is no file gone/light.ts. Pass its current location: quorate replay far.json path/to/spec.ts#export\n",
    });
  });

  test("shows what went wrong with the spec as check did", async () => {
    const { stdout } = await called(cwd, "check", `${counters}#erroneous`);
    const [said] = /^ {2}× .*$/m.exec(stdout) ?? [];
    expect(said).toMatch(/^ {2}× counters\.up/);
    const [, file] = /quorate replay (\S+)/.exec(stdout) ?? [];
    expect((await called(cwd, "replay", file)).stdout).toContain(`\n${said}\n`);
  });

  test("says the step at which it differs once", async () => {
    await called(cwd, "check", `${counters}#violated`);
    const trace = JSON.parse(
      readFileSync(join(cwd, ".quorate/counters-violated.someoneLags.trace.json"), "utf8"),
    );
    trace.steps[1].state.counter.counter1.count = 2;
    writeFileSync(join(cwd, "changed.json"), JSON.stringify(trace));
    expect((await called(cwd, "replay", "changed.json")).stdout).toMatch(
      /^ {2}× at step 1: up leads to a different state/m,
    );
  });

  test("says what was changed in the file, and finds its spec though its module cannot be a file here", async () => {
    await called(cwd, "check", `${counters}#violated`);
    const text = readFileSync(
      join(cwd, ".quorate/counters-violated.someoneLags.trace.json"),
      "utf8",
    );
    const trace = JSON.parse(text);
    writeFileSync(
      join(cwd, ".quorate/share.json"),
      JSON.stringify({ ...trace, module: "file://share/%zz/counters.ts" }),
    );
    expect((await called(cwd, "replay", ".quorate/share.json")).status).toBe(0);
    trace.steps[1] = null;
    writeFileSync(join(cwd, "hollow.json"), JSON.stringify(trace));
    expect(await called(cwd, "replay", "hollow.json")).toMatchObject({
      status: 2,
      stderr:
        "quorate: hollow.json is damaged: step 1: a step must have the fields action, args and state.\n",
    });
  });

  test("says what is wrong with the file", async () => {
    writeFileSync(join(cwd, "odd.json"), "{}");
    expectGolden("cli/replay-odd", transcript(await called(cwd, "replay", "odd.json"), cwd));
    expectGolden("cli/replay-none", transcript(await called(cwd, "replay", "none.json"), cwd));
  });
});
