import { defineConfig } from "vitest/config";
import { boundImports } from "./bound-imports.ts";
import { isLarge } from "./large.ts";

/** A file's name gives its tier. See "Write tests" in docs/explanation/contributing.md. */
const CI_TESTS = "test/**/*.ci.test.ts";
const LARGE_TESTS = "test/**/*.large.test.ts";

/** `npm test` sets this to "fast", and `npm run test:slow` to "slow". Without it, both tiers run. */
const speed = process.env.TEST_SPEED;
const testFiles = speed === "slow" ? "*.ci.test.ts" : "*.test.ts";
const otherTiers = [...(speed === "fast" ? [CI_TESTS] : []), ...(isLarge ? [] : [LARGE_TESTS])];

const TIMEOUT_MS = isLarge ? 3_600_000 : 900_000;

/** These tests change the directory, modules, clock or signals of their process, so each file gets its own. */
const isolated = [
  "test/applications/**",
  "test/docs/**",
  "test/checker/async/**",
  "test/checker/cli/**",
  "test/checker/engines/compiled/threads/workers/**",
  "test/checker/follow/**",
  "test/impl/cli/**",
  "test/impl/processes/**",
  "test/impl/runtime/simulator-server-agreement.ci.test.ts",
  "test/impl/runtime/server/**",
  "test/impl/runtime/tcp/**",
  "test/impl/runtime/wal/**",
  "test/package/**",
];

/** These tests run nodes on a virtual clock, network and disk. */
const VIRTUAL_FOLDER = "test/impl/services/cluster";

const execArgv = [
  // Searches make many objects that die young.
  "--max-semi-space-size=64",
  // Most searches here end before V8 has optimised their code. Later versions of V8 lack this flag.
  ...(!isLarge && process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : []),
];

/** The tests of the selected tier that match an entry of `isolated`. */
const selectTests = (pattern: string): string[] => {
  if (pattern.endsWith("**")) return [`${pattern}/${testFiles}`];
  return speed === "slow" && !pattern.endsWith(".ci.test.ts") ? [] : [pattern];
};

// Two workers, because CI has two cores.
export default defineConfig({
  plugins: [boundImports],
  test: {
    environment: "node",
    pool: "forks",
    execArgv,
    globalSetup: "test/build.setup.ts",
    setupFiles: ["test/seed.setup.ts", ...(process.env.TEST_COSTS ? ["test/cost.setup.ts"] : [])],
    // The timeout only ends a hang. No test should fail because the machine is busy.
    testTimeout: TIMEOUT_MS,
    hookTimeout: TIMEOUT_MS,
    projects: [
      {
        // Many files share a process, and with it the modules as V8 has compiled them.
        extends: true,
        test: {
          name: "shared",
          include: selectTests("test/**"),
          exclude: [...isolated, `${VIRTUAL_FOLDER}/**`, ...otherTiers],
          isolate: false,
          restoreMocks: true,
          maxWorkers: 2,
        },
      },
      {
        extends: true,
        test: {
          name: "isolated",
          include: isolated.flatMap(selectTests),
          exclude: otherTiers,
          maxWorkers: 2,
        },
      },
      {
        extends: true,
        test: {
          name: "virtual",
          include: selectTests(`${VIRTUAL_FOLDER}/**`),
          exclude: otherTiers,
          setupFiles: [`${VIRTUAL_FOLDER}/virtual.setup.ts`],
          maxWorkers: 2,
        },
      },
    ],
  },
});
