// The symbolic engine works on whole sets of states, so it can verify protocols with as many nodes
// as real deployments have. `DEPLOYMENTS` lists those instances of the catalogue, with their safety
// properties. Each records its expected counts in `options.expect`.

import { expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { DEPLOYMENTS } from "./deployments.ts";

test("the catalogue has six deployment-size instances", () => {
  expect(DEPLOYMENTS).toHaveLength(6);
});

test.for(DEPLOYMENTS)(
  "$instance.target is verified with the recorded counts",
  async ({ instance, properties }) => {
    const result = await check(instance, { properties, memory: 4_096 });
    expect(result, result.message).toMatchObject({
      verdict: "verified",
      engine: "symbolic",
      ...instance.options.expect,
    });
  },
);
