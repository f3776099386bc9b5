import { expect, test } from "vitest";
import * as operationalTransform from "../../../specs/replication/operational-transform/operational-transform.instances.ts";
import { testProtocol } from "../test-protocol.ts";

testProtocol(operationalTransform);

test("operationalTransform rejects sizes that exceed its alphabet", () => {
  const specOf = operationalTransform.operationalTransform;
  expect(() => specOf({ sites: 2, length: 9 })).toThrow("length: expected at most 8, got 9");
  expect(() => specOf({ sites: 7, length: 1 })).toThrow("sites: expected at most 6, got 7");
});
