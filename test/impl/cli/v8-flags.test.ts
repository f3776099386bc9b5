import { execFileSync } from "node:child_process";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { built } from "../../built-paths.ts";

test("tuneForLoading leaves V8's flags as they were, so cached code stays valid", () => {
  const script = `
    import { cachedDataVersionTag } from "node:v8";
    import { tuneForLoading } from "${pathToFileURL(built("impl/cli/v8-flags.ts"))}";
    const before = cachedDataVersionTag();
    tuneForLoading();
    console.log(String(cachedDataVersionTag() === before));`;
  const args = ["--input-type=module", "--eval", script];

  expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toBe("true\n");
});
