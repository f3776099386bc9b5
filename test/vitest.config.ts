import { defineConfig } from "vitest/config";
import { boundImports } from "./bound-imports.ts";
import { isLarge } from "./large.ts";

/** Tests that take minutes, of all seeds and of large instances, are left to `npm run conformance`. */
const large = isLarge || process.env.CONFORMANCE === "coverage" ? [] : ["test/**/*.large.test.ts"];

/**
 * Each of these takes over five seconds even at its smallest size. `npm run test:slow` runs them,
 * so that `npm test` stays within five minutes. CI runs both.
 */
const slow = [
  "test/**/*.ci.test.ts",
  "test/architecture/arrows.test.ts",
  "test/checker/cli/run.test.ts",
  "test/checker/engines/cluster/agreement.test.ts",
  "test/checker/engines/compiled/constructs.test.ts",
  "test/checker/engines/compiled/kernel/wasm/{agreement,graph}.test.ts",
  "test/checker/engines/compiled/state/message-index.test.ts",
  "test/checker/engines/compiled/threads/early.test.ts",
  "test/checker/engines/symbolic/{agreement,sums,symbolic}.test.ts",
  "test/checker/model/symmetry/symmetry.test.ts",
  "test/checker/search/checkpoint/edited.test.ts",
  "test/checker/search/watchdog.test.ts",
  "test/docs/{command-line,docs}.test.ts",
  "test/impl/consensus/cas-paxos.test.ts",
  "test/impl/processes/{coordinator-gone,quorate-run,raft}.test.ts",
  "test/impl/replication/quorum-store/toured.test.ts",
  "test/impl/runtime/simulator/simulate.test.ts",
  "test/impl/services/queries/{expressions,queries}.test.ts",
  "test/specs/lessons/single-server-change.test.ts",
];

/** `TEST_SPEED` is set by the two scripts. Without it, fast and slow tests both run. */
const speed = process.env.TEST_SPEED;
const skipped = speed === "fast" ? [...large, ...slow] : large;

const LONG = isLarge ? 3_600_000 : 900_000;

/** They change the process that they run in: its folder, its modules, its clock or its signals. Each has one of its own. */
const alone = [
  "test/docs/**",
  "test/checker/async/**",
  "test/checker/cli/**",
  "test/checker/engines/compiled/threads/workers/**",
  "test/impl/cli/**",
  "test/impl/processes/**",
  "test/impl/runtime/adapters.test.ts",
  "test/impl/runtime/server/**",
  "test/impl/runtime/tcp/**",
  "test/impl/runtime/wal/**",
];

const execArgv = [
  // Searches make many objects that die young.
  "--max-semi-space-size=64",
  // Most searches here end before V8 has optimised their code. Later versions of V8 lack this flag.
  ...(!isLarge && process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : []),
];

const isAlone = (file: string): boolean =>
  alone.some((pattern) => file.startsWith(pattern.replace(/\*\*$/, "")));

const testsIn = (pattern: string): string => pattern.replace(/\*\*$/, "**/*.test.ts");

// Two forks, since the machines that run this in earnest have two cores, and a check that fills both slows every other test.
export default defineConfig({
  // Coverage needs the columns as they are.
  plugins: process.env.CONFORMANCE === "coverage" ? [] : [boundImports],
  test: {
    environment: "node",
    pool: "forks",
    execArgv,
    globalSetup: "test/build.setup.ts",
    setupFiles: ["test/seed.setup.ts", ...(process.env.TEST_COSTS ? ["test/cost.setup.ts"] : [])],
    // For what hangs: no test should fail because the machine is busy.
    testTimeout: LONG,
    hookTimeout: LONG,
    projects: [
      {
        // Many files share a process, and with it the modules as V8 has compiled them.
        extends: true,
        test: {
          name: "shared",
          include: speed === "slow" ? slow : ["test/**/*.test.ts"],
          exclude: [...alone, ...skipped],
          isolate: false,
          restoreMocks: true,
          maxWorkers: 2,
        },
      },
      {
        extends: true,
        test: {
          name: "alone",
          include: speed === "slow" ? slow.filter(isAlone) : alone.map(testsIn),
          exclude: skipped,
          maxWorkers: 2,
        },
      },
    ],
  },
});
