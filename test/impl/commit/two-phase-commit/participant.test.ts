// Tests a participant of two-phase commit. It is in doubt from its yes vote until it learns the
// decision.
//
// A `TestSite` is one node, driven by hand: c coordinates, and the stores (participants) a and b
// hold accounts. Each input returns its effects as text. "append 2: …" writes log record 2, and
// "b after 2: …" sends to b once that record is on disk (0: at once). "s#1" is the client's request
// 1, and "set …" starts a timer. Transaction 1.2, or `tx(2)`, is the second since the coordinator's
// first start. `prepare(amount = -5, n = 1)` asks to add the amount to account x in transaction
// 1.n. All transactions before `low` have ended.
import { describe, expect, test } from "vitest";
import {
  answer,
  balance,
  decisionMessage,
  inquiry,
  open,
  prepare,
  TestSite,
  tx,
} from "./test-site.ts";

const opened = { type: "opened", account: "x", amount: 8 } as const;
const prepared = {
  type: "prepared",
  tx: tx(),
  low: tx(),
  redo: [{ account: "x", balance: 3 }],
  writers: ["a", "b"],
} as const;
const createStore = (options = {}) => new TestSite("a", options, [opened]);
const createStoreInDoubt = (options = {}) => {
  const site = createStore(options);
  site.receive("c", prepare());
  site.syncTo(2);
  return site;
};

describe("a store that receives Prepare", () => {
  test("locks the account, and votes yes once the new balance is on disk", () => {
    const site = createStore();
    expect(site.receive("c", prepare())).toEqual([
      "append 2: prepared 1.1 x=3",
      "set transaction 1.1 300-600",
      "c after 2: Vote 1.1 yes",
    ]);
    expect(site.request(1, balance("x"))).toEqual(["s#1 after 0: locked"]);
    expect(site.receive("c", prepare())).toEqual(["c after 2: Vote 1.1 yes"]);
  });

  test.each([
    ["an unknown account", [{ account: "z", add: 1 }], "unknown account"],
    ["an overdraft", [{ account: "x", add: -9 }], "insufficient funds"],
    ["a balance below the required minimum", [{ account: "x", atLeast: 9 }], "insufficient funds"],
    ["a balance that would overflow", [{ account: "x", add: Number.MAX_SAFE_INTEGER }], "too much"],
  ])("votes no for %s, once the abort is on disk", (_, operations, reason) => {
    const site = createStore();
    expect(site.receive("c", prepare(0, 1, { operations }))).toEqual([
      "append 2: carried out 1.1 abort",
      `c after 2: Vote 1.1 no: ${reason}`,
    ]);
    expect(site.receive("c", prepare())).toEqual(["c after 2: Vote 1.1 no: refused"]);
  });

  test("votes no while another transaction has locked the account", () => {
    const site = createStoreInDoubt();
    expect(site.receive("c", prepare(-1, 2))).toEqual([
      "append 3: carried out 1.2 abort",
      "c after 3: Vote 1.2 no: locked",
    ]);
    site.receive("c", decisionMessage("abort"));
    expect(site.receive("c", prepare(-1, 3))).toContain("append 5: prepared 1.3 x=7");
  });

  test("votes read-only without writing a record or taking a lock", () => {
    const site = createStore();
    const readOnly = { operations: [{ account: "x", atLeast: 8 }] };
    expect(site.receive("c", prepare(0, 1, readOnly))).toEqual(["c after 0: Vote 1.1 readOnly"]);
    expect(site.request(1, balance("x"))).toEqual(["s#1 after 0: balance 8"]);
  });

  test("delays a read-only vote until the balance that it read is on disk", () => {
    const site = createStore();
    site.request(1, open("y", 8));
    const readOnly = { operations: [{ account: "y", atLeast: 8 }] };
    expect(site.receive("c", prepare(0, 1, readOnly))).toEqual(["c after 2: Vote 1.1 readOnly"]);
  });

  test("votes no for a read of a locked account", () => {
    const readOnly = { operations: [{ account: "x", atLeast: 1 }] };
    expect(createStoreInDoubt().receive("c", prepare(0, 2, readOnly))).toContain(
      "c after 3: Vote 1.2 no: locked",
    );
  });

  test.each([
    [[-5, -3], "append 2: prepared 1.1 x=0"],
    [[-5, -4], "append 2: carried out 1.1 abort"],
  ])("adds up all changes to one account: %j", (amounts, record) => {
    const operations = amounts.map((add) => ({ account: "x", add }));
    expect(createStore().receive("c", prepare(0, 1, { operations }))[0]).toBe(record);
  });

  test("does not vote on a transaction that has ended", () => {
    const site = createStoreInDoubt();
    site.receive("c", decisionMessage("abort"));
    site.receive("c", prepare(-1, 3, { low: tx(3) }));
    expect([
      site.receive("c", prepare()),
      site.receive("b", inquiry()),
      site.receive("c", prepare(-1, 2)),
    ]).toEqual([[], [], []]);
    // It may have forgotten the transaction before its decision was durable.
    expect(site.receive("c", decisionMessage("commit"))).toEqual(["c after 4: Ack 1.1"]);
  });
});

describe("a store that receives Decision", () => {
  test("applies it once, and acknowledges it when it is on disk", () => {
    const site = createStoreInDoubt();
    expect(site.receive("c", decisionMessage("commit"))).toEqual([
      "append 3: carried out 1.1 commit",
      "cancel transaction 1.1",
      "c after 3: Ack 1.1",
    ]);
    expect(site.receive("c", decisionMessage("commit"))).toEqual(["c after 3: Ack 1.1"]);
    expect(site.receive("c", decisionMessage("abort"))).toEqual([]);
    expect(site.request(1, balance("x"))).toEqual(["s#1 after 3: balance 3"]);
  });

  test.each([
    ["nothing", "commit", true],
    ["nothing", "abort", true],
    ["abort", "commit", true],
    ["abort", "abort", false],
    ["commit", "commit", false],
    ["commit", "abort", true],
  ] as const)("with presumed %s, acknowledges %s: %s", (presumed, decision, isAcknowledged) => {
    expect(
      createStoreInDoubt({ presumed })
        .receive("c", decisionMessage(decision))
        .includes("c after 3: Ack 1.1"),
    ).toBe(isAcknowledged);
  });

  test("logs the abort of an unknown transaction, and votes no on a later Prepare", () => {
    const site = createStore({ presumed: "nothing" });
    expect(site.receive("c", decisionMessage("abort"))).toEqual([
      "append 2: carried out 1.1 abort",
      "c after 2: Ack 1.1",
    ]);
    expect(site.receive("c", prepare())).toEqual(["c after 2: Vote 1.1 no: refused"]);
  });

  test("rejects the commit of an unknown transaction", () => {
    expect(createStore().receive("c", decisionMessage("commit"))).toEqual([
      "reject c: transaction 1.1 cannot have been committed: this store has not voted for it",
    ]);
  });

  test("rejects it from a node that may not send it", () => {
    expect(createStoreInDoubt().receive("b", decisionMessage("commit"))).toEqual([
      'reject b: Decision is not for "b" to send to a store',
    ]);
    expect(createStoreInDoubt().receive("z", answer("commit"))).toEqual([
      'reject z: Answer is not for "z" to send to a store',
    ]);
  });
});

describe("the termination protocol", () => {
  test("sends inquiries to the coordinator and the other stores until one answers", () => {
    const site = createStoreInDoubt();
    const inquiries = [
      "set transaction 1.1 300-600",
      "c after 0: Inquiry 1.1",
      "b after 0: Inquiry 1.1",
    ];
    expect([site.timeOut(), site.timeOut()]).toEqual([inquiries, inquiries]);
    expect(site.receive("b", answer("commit"))).toEqual([
      "append 3: carried out 1.1 commit",
      "cancel transaction 1.1",
    ]);
    expect(site.timeOut()).toEqual([]);
    expect(site.receive("b", answer("commit"))).toEqual([]);
  });

  test("asks only the coordinator if cooperative is false, and nobody before the vote is on disk", () => {
    expect(createStoreInDoubt({ cooperative: false }).timeOut()).toEqual([
      "set transaction 1.1 300-600",
      "c after 0: Inquiry 1.1",
    ]);
    const site = createStore();
    site.receive("c", prepare());
    expect(site.timeOut()).toEqual(["set transaction 1.1 300-600"]);
  });

  test("answers an inquiry with a known outcome, and aborts first if the store has not voted", () => {
    const site = createStoreInDoubt();
    expect(site.receive("b", inquiry())).toEqual([]);
    site.receive("c", decisionMessage("commit"));
    expect(site.receive("b", inquiry())).toEqual(["b after 3: Answer 1.1 commit"]);
    expect(site.receive("b", inquiry(2))).toEqual([
      "append 4: carried out 1.2 abort",
      "b after 4: Answer 1.2 abort",
    ]);
  });
});

describe("a restarted store", () => {
  const carriedOut = (decision: "commit" | "abort") =>
    ({ type: "carriedOut", tx: tx(), decision }) as const;

  test("is in doubt about a prepared transaction, and keeps its lock", () => {
    const site = new TestSite("a", {}, [opened, prepared]);
    expect(site.bootEffects).toEqual(["set transaction 1.1 300-600"]);
    expect(site.request(1, balance("x"))).toEqual(["s#1 after 0: locked"]);
    expect(site.receive("c", prepare())).toEqual(["c after 0: Vote 1.1 yes"]);
    expect(site.receive("c", decisionMessage("commit"))[0]).toBe(
      "append 3: carried out 1.1 commit",
    );
    expect(site.request(1, balance("x"))).toEqual(["s#1 after 3: balance 3"]);
  });

  test.each([
    ["commit", 3],
    ["abort", 8],
  ] as const)("replays a logged %s to the balance %i", (decision, amount) => {
    const site = new TestSite("a", {}, [opened, prepared, carriedOut(decision)]);
    expect(site.bootEffects).toEqual([]);
    expect(site.request(1, balance("x"))).toEqual([`s#1 after 0: balance ${amount}`]);
  });

  test("rejects a log of the other role, and an unknown node name", () => {
    expect(() => new TestSite("a", {}, [{ type: "started", start: 1 }])).toThrow(
      "this node is a participant, but its log has a coordinator's record",
    );
    expect(() => new TestSite("c", {}, [opened])).toThrow(
      "this node is a coordinator, but its log has a participant's record",
    );
    expect(() => new TestSite("z")).toThrow(
      '"z" is not a node of this cluster. Use one of: c, a, b',
    );
  });
});

describe("the command open", () => {
  test("is idempotent, and refuses a different opening balance", () => {
    const site = new TestSite("a");
    expect(site.request(1, open("x", 8))).toEqual(["append 1: opened x 8", "s#1 after 1: opened"]);
    expect(site.request(2, open("x", 8))).toEqual(["s#2 after 1: opened"]);
    expect(site.request(3, open("x", 9))).toEqual(['s#3 after 0: refused: "x" was opened with 8']);
    expect(site.request(4, balance("x"))).toEqual(["s#4 after 1: balance 8"]);
    expect(site.request(5, balance("y"))).toEqual([
      's#5 after 0: refused: "y" is not an account of this store',
    ]);
  });
});
