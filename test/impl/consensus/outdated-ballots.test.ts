// A proposer backs off for a rival, but not for a ballot that has ended long ago.
import { describe, expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { paxos } from "../../../impl/consensus/paxos/paxos.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { timedCluster } from "../kit/timed-cluster.ts";

const NODES = ["a", "b", "c"];
/** Much shorter than a backoff. */
const PROMPT_MS = 10;
const put = { type: "put", key: "k", value: "v" } as const;

describe.each([
  { protocol: paxos, command: { type: "propose", name: "k", value: "v" } },
  { protocol: casPaxos, command: put },
])("$protocol.name", ({ protocol, command }: Untyped) => {
  const createCluster = () => timedCluster<Untyped, Untyped>(protocol, NODES);

  test("a node that has missed a ballot answers without a backoff", () => {
    const { request, run } = createCluster();
    request("c", command);
    run(PROMPT_MS, ({ to }) => to !== "a");
    const replies = request("a", command);
    run(PROMPT_MS);
    expect(replies).toMatchObject([{ value: "v" }]);
  });

  test("a proposer backs off while a rival is between its two phases", () => {
    const { request, run, settle, crash } = createCluster();
    request("c", command);
    const replies = request("a", command);
    settle(({ to, message }) => to !== "c" || message.type !== "Promise");
    crash("c");
    run(PROMPT_MS);
    expect(replies).toEqual([]);
    run(1_000);
    expect(replies).toMatchObject([{ value: "v" }]);
  });

  test("a proposer backs off if a rival that it cannot see keeps outbidding it", () => {
    const { request, run, send } = createCluster();
    let ballots = 0;
    request("a", command);
    run(100, ({ to, message }: Untyped) => {
      if (to !== "b") return to === "a";
      ballots++;
      const promised = { ...message.ballot, round: message.ballot.round + 1 };
      send("b", "a", { ...message, type: "Conflict", promised });
      return false;
    });
    expect(ballots).toBe(protocol === paxos ? 3 : 4);
  });
});

test("CASPaxos nodes take turns at a key without a backoff", () => {
  const { request, run } = timedCluster(casPaxos, NODES);
  for (const node of "ccbacab") {
    const replies = request(node, put);
    run(PROMPT_MS);
    expect(replies).toEqual([{ type: "value", value: "v" }]);
  }
});

test("a CASPaxos write that gets a majority despite a conflict has time for phase 2", () => {
  const { request, run, send, settle, links } = timedCluster(casPaxos, NODES);
  send("c", "b", { type: "Prepare", key: "k", ballot: { round: 5, proposer: "c" } });
  settle();
  const replies = request("a", put);
  links.b.delayMs = links.c.delayMs = PROMPT_MS;
  run(2 * PROMPT_MS);
  expect(replies).toEqual([{ type: "value", value: "v" }]);
});
