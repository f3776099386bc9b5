// Raft under an operator's mistakes, and its learners and stale reads, in virtual time. `run(ms)`
// lets time pass. A learner is a member that gets the log but has no vote.
import { describe, expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const address = (id: string) => `127.0.0.1:${7001 + "abcd".indexOf(id)}`;
const put = { type: "put", key: "k", value: "v" };
const refused = (reason: string) => [{ type: "refused", why: expect.stringContaining(reason) }];

/** The voters a, b and c, led by a, and a node d that can join. */
const startCluster = (config: object = {}) => {
  const cluster = timedCluster(raft(keyValue), ["a", "b", "c", "d"], {
    nodes: ["a", "b", "c"],
    addresses: Object.fromEntries(["a", "b", "c"].map((id) => [id, address(id)])),
    ...config,
  });
  cluster.fire("a", { type: "election" });
  cluster.run(100);
  // Sends a command, lets time pass, and returns the list in which its replies collect.
  const submit = (node: string, command: object, milliseconds = 1) => {
    const replies = cluster.request(node, command as never);
    cluster.run(milliseconds);
    return replies;
  };
  // Unlike `crash`, this also waits until the leader has noticed.
  const stop = (node: string) => {
    cluster.crash(node);
    cluster.run(500);
  };
  const voters = () =>
    cluster
      .stateOf("a")
      ?.log.configurations.at(-1)
      ?.members.flatMap(({ id, votes }) => (votes ? [id] : []));
  return { ...cluster, submit, stop, voters };
};

describe("a leadership transfer", () => {
  test("to a node that is down is refused at once, and writes go on", () => {
    const { submit, stop } = startCluster();
    stop("c");
    expect(submit("b", { type: "transfer-leadership", to: "c" })).toEqual(
      refused("c is not responding"),
    );
    expect(submit("b", put)).toMatchObject([{ type: "value" }]);
  });

  test.each([300, 3_000])(
    "to a node that has just crashed is abandoned after %i ms, and is not retried",
    (timeoutMs) => {
      const { submit, crash, run, stateOf } = startCluster({
        election: [timeoutMs / 2, timeoutMs],
      });
      crash("c");
      const transfer = submit("b", { type: "transfer-leadership", to: "c" });
      const write = submit("a", put);
      const forwardedWrite = submit("b", put);
      expect([...write, ...forwardedWrite]).toEqual([]);
      run(timeoutMs + 80);
      expect(forwardedWrite).toMatchObject([{ type: "value" }]);
      expect(transfer).toEqual(refused("c did not take over"));
      expect(write).toMatchObject([{ type: "value" }]);
      for (let i = 0; i < 20; i++) {
        run(100);
        expect(stateOf("a")?.transfer).toBeNull();
      }
    },
  );

  test.each([
    ["succeeds", false, [{ type: "leader", id: "c" }]],
    ["ends a heartbeat later if the target crashes", true, refused("c did not take over")],
  ])("whose target catches up just before it expires %s", (_, crashes, result) => {
    const { submit, links, stallDisk, resumeDisk, crash, run, runUntil, dueIn, stateOf } =
      startCluster({ heartbeat: [50, 50], election: [150, 300] });
    links.c.delayMs = 5;
    stallDisk("c");
    submit("a", put);
    const transfer = submit("a", { type: "transfer-leadership", to: "c" });
    const heldWrite = submit("b", put);
    runUntil(() => stateOf("a")?.transfer?.beats === 6);
    // TimeoutNow is then still on its way at the heartbeat that ends the election timeout.
    run(dueIn("a", { type: "heartbeat" }) - 2);
    resumeDisk("c");
    if (crashes) crash("c");
    run(60);
    expect(transfer).toEqual(result);
    expect(heldWrite).toMatchObject([{ type: "value" }]);
  });

  test("is refused while one to another node is in progress", () => {
    const { submit, crash } = startCluster();
    crash("c");
    submit("a", { type: "transfer-leadership", to: "c" });
    expect(submit("a", { type: "transfer-leadership", to: "b" })).toEqual(
      refused("a transfer to c is in progress"),
    );
  });
});

test("a leader hands over at once when it stops, and no other node can make it resign", () => {
  const { send, run, stateOf } = startCluster();
  const listLeaders = () => ["a", "b", "c"].filter((id) => stateOf(id)?.role === "leader");
  // A node's server gives it this message at shutdown.
  const message = raft(keyValue).stopping?.message;
  send("c", "a", message);
  run(10);
  expect(listLeaders()).toEqual(["a"]);
  send("a", "a", message);
  run(10);
  expect(listLeaders()).toEqual(["b"]);
});

describe("while c is down", () => {
  test.each([
    [
      { type: "remove-member", id: "b" },
      "c is not responding, so the voters after this change (a, c)",
    ],
    [{ type: "remove-member", id: "a" }, "Pass --force"],
    [
      { type: "add-member", id: "b", address: "127.0.0.1:9" },
      "b has not been reached at its new address",
    ],
  ])("%j is refused", (command, reason) => {
    const { submit, stop, voters } = startCluster();
    stop("c");
    expect(submit("b", command)).toEqual(refused(reason));
    expect(voters()).toEqual(["a", "b", "c"]);
    expect(submit("b", put)).toMatchObject([{ type: "value" }]);
  });

  test("c can be removed or replaced", () => {
    for (const [command, expected] of [
      [{ type: "remove-member", id: "c" }, ["a", "b"]],
      [{ type: "replace-member", id: "c", by: "d", address: address("d") }, ["a", "b", "d"]],
    ] as const) {
      const { submit, stop, voters } = startCluster();
      stop("c");
      expect(submit("b", command, 100)).toMatchObject([{ type: "members" }]);
      expect(voters()).toEqual(expected);
    }
  });

  test("force removes b anyway", () => {
    const { submit, stop, voters } = startCluster();
    stop("c");
    submit("a", { type: "remove-member", id: "b", force: true });
    expect(voters()).toEqual(["a", "c"]);
  });

  test("a new leader that has never heard from c does not count on it", () => {
    const { submit, crash, fire, run, stateOf, voters } = startCluster();
    submit("a", { type: "transfer-leadership", to: "c" }, 50);
    crash("c");
    const removal = submit("a", { type: "remove-member", id: "b" });
    fire("b", { type: "election" });
    run(1);
    fire("a", { type: "election" });
    run(500);
    expect(["a", "b"].map((id) => stateOf(id)?.role)).toContain("leader");
    expect(removal).toEqual(refused("c is not responding"));
    expect(voters()).toEqual(["a", "b", "c"]);
  });
});

test("a change waits for a member that is only slow", () => {
  const { submit, run, request, voters } = startCluster();
  const isNotFromC = ({ from }: { from: string }) => from !== "c";
  // Only messages that pass the filter are delivered, so c is silent for a short time.
  run(120, isNotFromC);
  const removal = request("a", { type: "remove-member", id: "b" } as never);
  run(1, isNotFromC);
  expect(voters()).toEqual(["a", "b", "c"]);
  submit("a", put, 50);
  expect(removal).toMatchObject([{ type: "members" }]);
  expect(voters()).toEqual(["a", "c"]);
});

test("a learner gets the log but no vote, also after a restart or a move, until it is promoted", () => {
  const { submit, crash, start, stateOf, voters } = startCluster();
  const add = { type: "add-member", id: "d", address: address("d") };
  expect(submit("b", { ...add, learner: true }, 100)).toMatchObject([
    { members: [{}, {}, {}, { id: "d", votes: false, learner: true }] },
  ]);
  crash("d");
  start("d");
  submit("d", put, 1_000);
  expect(stateOf("d")?.machine).toEqual(stateOf("a")?.machine);
  expect(submit("a", { ...add, address: "127.0.0.1:7009" }, 100)).toMatchObject([
    { type: "members" },
  ]);
  expect(voters()).toEqual(["a", "b", "c"]);
  expect(submit("a", { type: "transfer-leadership", to: "d" })).toEqual(
    refused("not a voting member"),
  );

  submit("a", { ...add, learner: false }, 100);
  expect(voters()).toEqual(["a", "b", "c", "d"]);
  expect(submit("a", { ...add, learner: true })).toEqual(refused("d has a vote"));
});

test("a stale read is answered by a node that is alone, and no other command may be stale", () => {
  const { submit, crash } = startCluster();
  submit("a", put, 100);
  crash("a");
  crash("b");
  const get = { type: "get", key: "k" };
  expect(submit("c", { ...get, stale: true })).toMatchObject([{ value: "v" }]);
  // A normal read gets no reply without a majority.
  expect(submit("c", { ...get, stale: false }, 500)).toEqual([]);
  expect(submit("c", { ...put, stale: true })).toEqual(refused("stale"));
});
