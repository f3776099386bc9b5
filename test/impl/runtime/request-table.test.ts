import { expect, test } from "vitest";
import { RequestTable } from "../../../impl/runtime/request-table.ts";

test("RequestTable keeps pending requests in order while thousands are added and deleted", () => {
  const requests = new RequestTable<string>();
  for (let seq = 10_000; seq > 0; seq--) {
    requests.add(seq, `request ${seq}`);
    if (seq % 2_500 !== 0) requests.delete(seq);
  }
  expect([...requests.values()]).toEqual([
    "request 10000",
    "request 7500",
    "request 5000",
    "request 2500",
  ]);
  expect([requests.size, requests.get(7_500), requests.get(7_499)]).toEqual([
    4,
    "request 7500",
    undefined,
  ]);
});
