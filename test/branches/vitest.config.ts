import { defineConfig } from "vitest/config";

// run.ts uses Vitest only to collect coverage and map it to the TypeScript source.
export default defineConfig({
  test: {
    include: ["test/branches/simulate-plan.ts"],
    execArgv: ["--max-semi-space-size=64"],
    testTimeout: 3_600_000,
    coverage: { enabled: true, reporter: "json", exclude: ["test/**", "**/*mapping.ts"] },
  },
});
