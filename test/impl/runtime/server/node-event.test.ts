import { expect, test } from "vitest";
import { formatNodeEvent } from "../../../../impl/runtime/server/node-event.ts";
import { HOSTILE, UNESCAPED } from "../../../support/hostile-text.ts";

test("a node's log escapes what a client has sent", () => {
  const line = formatNodeEvent({ kind: "rejected", from: "a client", why: HOSTILE });
  expect(line).toContain("\\u001b[31m");
  expect(line).not.toMatch(UNESCAPED);
});
