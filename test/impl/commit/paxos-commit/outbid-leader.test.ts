// A site that hears no replies keeps starting ballots, which it can never finish.
import { expect, test } from "vitest";
import { paxosCommit } from "../../../../impl/commit/paxos-commit/paxos-commit.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const prepare = { type: "prepare", transaction: "t" } as const;

test("a site that is always outbid by a deaf site gets its outcome from an acceptor without a vote", () => {
  const { request, run } = timedCluster(paxosCommit, ["a", "b", "c"], { patience: [100, 100] });
  const isNotForB = ({ to, from }: { to: string; from: string }) =>
    from === to || (to !== "b" && !(from === "b" && to === "a"));
  request("b", prepare);
  run(1_050, isNotForB);
  const replies = request("a", prepare);
  run(1_000, isNotForB);
  expect(replies).toEqual([{ type: "aborted" }]);
});
