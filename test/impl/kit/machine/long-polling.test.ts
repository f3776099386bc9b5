import { expect, test } from "vitest";
import { replicated } from "../../../../impl/entries/kit.ts";
import { serverCluster } from "../timed-cluster.ts";
import { logs } from "./logs.ts";

const inbox = replicated({
  name: "inbox",
  commands: { poll: {} },
  results: { empty: {} },
  reads: ["poll"],
  initial: () => ({}),
  apply: { poll: () => ({ type: "empty" }) },
  shouldWait: () => true,
});

test("a long poll ends after 500 ms, and leaves no timer that keeps waking the node", () => {
  const { start, run, submit, listTimers } = serverCluster(logs.raft(inbox), ["a"]);
  start("a");
  run(2_000);
  const idleTimers = listTimers("a");
  const replies = submit("a", { type: "poll" } as never);
  run(450);
  expect(replies).toEqual([]);
  run(100);
  expect(replies).toEqual([{ type: "empty" }]);
  run(2_000);
  expect(listTimers("a")).toEqual(idleTimers);
});
