// If a spec has thousands of possible initial states, they are generated on demand (lazily).
// `createCounters` is such a spec: two counters run down, and their sum must never be `forbidden`.

import { expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { createCounters } from "./many-initial-states.ts";

test.for([{ engine: "symbolic" }, { partialOrder: true }] as const)(
  "a violation is found from lazily listed initial states with %o",
  async (options) => {
    expect(await check(createCounters({ forbidden: 20 }), options)).toMatchObject({
      verdict: "violated",
    });
  },
);
