// Runs tests with a mutation. It works in a temporary copy of the repository, so an interrupted run
// leaves no mutation behind.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  linkSync,
  lstatSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, posix, relative } from "node:path";
import { ROOT } from "../architecture/project-files.ts";
import { applyMutation, type Mutation } from "./choose.ts";

/** A batch that takes longer than all of CI may take is in an endless loop. */
const MAX_BATCH_MS = 25 * 60_000;
const MAX_FILE_MS = 3 * 60_000;

export interface Trial {
  readonly outcome: "caught" | "survived" | "undecided";
  readonly reason: string;
  /** The test file that caught the mutation, if Vitest named one. After a hang it does not. */
  readonly test?: string | undefined;
}

/** Each run of Vitest has its own process group, so that its workers can be stopped with it. */
let vitest: ChildProcess | undefined;

const stopVitest = (): void => {
  if (vitest?.pid !== undefined) process.kill(-vitest.pid, "SIGKILL");
};

/** Copies the repository, and removes the copy when the process ends. */
export const createCopy = (): string => {
  const copy = mkdtempSync(join(tmpdir(), "quorate-mutations-"));
  process.on("exit", () => {
    stopVitest();
    rmSync(copy, { recursive: true, force: true, maxRetries: 5 });
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(2));
  const needsCopy = (from: string, to: string): boolean => {
    const path = relative(ROOT, from);
    if ([".git", "node_modules/.cache", "docs/node_modules"].includes(path)) return false;
    if (!path.startsWith("node_modules/") || !lstatSync(from).isFile()) return true;
    // Nothing edits the dependencies, so a hard link is enough if the file system allows one.
    try {
      linkSync(from, to);
      return false;
    } catch {
      return true;
    }
  };
  cpSync(ROOT, copy, { recursive: true, verbatimSymlinks: true, filter: needsCopy });
  return copy;
};

/** Whether one of the tests imports the paths of built programs, directly or through a helper. */
const needsBuild = (copy: string, tests: readonly string[]): boolean => {
  const files = new Set(tests);
  for (const file of files) {
    if (!file.startsWith("test/") || !existsSync(join(copy, file))) continue;
    for (const [, path] of readFileSync(join(copy, file), "utf8").matchAll(/"(\.[^"]+\.ts)"/g))
      files.add(posix.join(posix.dirname(file), path));
  }
  return files.has("test/build.setup.ts");
};

/** Runs tests up to the first failure. Returns undefined if they pass. */
const findFailure = async (
  copy: string,
  tests: readonly string[],
): Promise<Pick<Trial, "test"> | undefined> => {
  const report = join(copy, "node_modules/.mutation-report.json");
  rmSync(report, { force: true });
  const folder = needsBuild(copy, tests) ? "test" : "test/mutations";
  const options = [`--config=${folder}/vitest.config.ts`, "--bail=1", "--reporter=json"];
  const { CONFORMANCE, TEST_SPEED, UPDATE_GOLDEN, ...env } = process.env;
  vitest = spawn(
    process.execPath,
    ["node_modules/vitest/vitest.mjs", "run", ...options, `--outputFile=${report}`, ...tests],
    { cwd: copy, env: { ...env, TEST_SOURCE: "1" }, stdio: "ignore", detached: true },
  );
  const timer = setTimeout(stopVitest, Math.min(MAX_BATCH_MS, tests.length * MAX_FILE_MS));
  const [status] = await once(vitest, "exit");
  vitest = undefined;
  clearTimeout(timer);
  if (status === 0) return undefined;
  if (!existsSync(report)) return {};
  const results: { name: string; status: string }[] = JSON.parse(
    readFileSync(report, "utf8"),
  ).testResults;
  const failed = tests.find((test) =>
    results.some(({ name, status }) => status === "failed" && name.endsWith(`/${test}`)),
  );
  return { test: failed };
};

/** Runs the batches of tests in turn, up to the first failure. */
export const tryMutation = async (
  copy: string,
  mutation: Mutation,
  batches: readonly (readonly string[])[],
): Promise<Trial> => {
  const file = join(copy, mutation.file);
  const original = readFileSync(file, "utf8");
  for (const batch of batches) {
    writeFileSync(file, applyMutation(original, mutation));
    const failure = await findFailure(copy, batch);
    writeFileSync(file, original);
    if (failure === undefined) continue;
    const { test } = failure;
    const culprit = test ?? `one of ${batch.length} test files`;
    return (await findFailure(copy, test === undefined ? batch : [test])) === undefined
      ? { outcome: "caught", reason: `by ${culprit}`, test }
      : { outcome: "undecided", reason: `because ${culprit} also fails without the mutation` };
  }
  return { outcome: "survived", reason: `${batches.flat().length} of the test files` };
};
