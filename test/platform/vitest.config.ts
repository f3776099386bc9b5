// `npm run test:platform` uses the packed package from this system's shell. It needs only Node and
// npm, so that it runs on macOS and Windows. `.ci/wine` runs it with Windows' Node on Linux.
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: ["test/platform/*.e2e.ts"],
    globalSetup: "test/platform/install.setup.ts",
    testTimeout: 900_000,
    maxWorkers: 1,
  },
});
