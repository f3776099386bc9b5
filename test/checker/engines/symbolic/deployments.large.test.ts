// The symbolic engine verifies the catalogue's instances at deployment size.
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
