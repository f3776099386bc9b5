// A store that has voted yes is in doubt until it learns the decision. If the coordinator stays
// silent, it sends TakeOver to the other stores that write, and each replies with an Agreement that
// holds its state.
//
// A `TestSite` is one node, driven by hand: c coordinates, and the stores (participants) a and b
// hold accounts. Each input returns its effects as text. "append 2: …" writes log record 2, and
// "b after 2: …" sends to b once that record is on disk (0: at once). "s#1" is the client's request
// 1, and "set …" starts a timer. Transaction 1.2, or `tx(2)`, is the second since the coordinator's
// first start. `prepare(amount = -5, n = 1)` asks to add the amount to account x in transaction
// 1.n.
import { describe, expect, test } from "vitest";
import type { Message } from "../../../../impl/commit/two-phase-commit/schema.ts";
import { answer, decisionMessage, inquiry, open, prepare, TestSite, tx } from "./test-site.ts";

const opened = { type: "opened", account: "x", amount: 8 } as const;
const writers = ["a", "b", "d"];
const takeOver: Message = { type: "TakeOver", tx: tx() };
const agreement = (state: "prepared" | "committed" | "aborted"): Message => ({
  type: "Agreement",
  tx: tx(),
  state,
});

/** Returns a store that has voted yes in a transaction of three stores. */
const createStoreInDoubt = (takesOverAfter: number | null = 0) => {
  const site = new TestSite("a", { participants: writers, takesOverAfter }, [opened]);
  site.receive("c", prepare(-5, 1, { writers }));
  site.syncTo(2);
  return site;
};
const setsTimer = "set transaction 1.1 300-600";
const asksCoordinator = "c after 0: Inquiry 1.1";
const sendsTakeOver = [
  setsTimer,
  asksCoordinator,
  "b after 0: TakeOver 1.1",
  "d after 0: TakeOver 1.1",
];
const sendsInquiries = [
  setsTimer,
  asksCoordinator,
  "b after 0: Inquiry 1.1",
  "d after 0: Inquiry 1.1",
];

describe("a store in doubt", () => {
  test("starts a takeover after takesOverAfter inquiries, and keeps asking the coordinator", () => {
    const site = createStoreInDoubt(2);
    expect([site.timeOut(), site.timeOut(), site.timeOut(), site.timeOut()]).toEqual([
      sendsInquiries,
      sendsInquiries,
      sendsTakeOver,
      sendsTakeOver,
    ]);
    expect(createStoreInDoubt(0).timeOut()).toEqual(sendsTakeOver);
  });

  test("never starts a takeover if takesOverAfter is null", () => {
    const site = createStoreInDoubt(null);
    for (let i = 0; i < 5; i++) expect(site.timeOut()).toEqual(sendsInquiries);
  });

  test("never starts a takeover if it is the only writer", () => {
    const site = new TestSite("a", { takesOverAfter: 0 }, [opened]);
    site.receive("c", prepare(-5, 1, { writers: ["a"] }));
    site.syncTo(2);
    expect(site.timeOut()).toEqual([setsTimer, asksCoordinator]);
  });

  test.each([
    ["committed", "commit"],
    ["aborted", "abort"],
  ] as const)(
    "decides once all stores agree and one has %s, and announces that after the sync",
    (state, decision) => {
      const site = createStoreInDoubt();
      site.timeOut();
      expect(site.receive("d", agreement(state))).toEqual([]);
      expect(site.receive("b", agreement("prepared"))).toEqual([
        `append 3: carried out 1.1 ${decision}`,
        "cancel transaction 1.1",
        `b after 3: Answer 1.1 ${decision}`,
      ]);
      expect([site.receive("b", agreement("prepared")), site.timeOut()]).toEqual([[], []]);
    },
  );

  test("counts a duplicated agreement once, and stays blocked while all stores are in doubt", () => {
    const site = createStoreInDoubt();
    site.timeOut();
    expect([
      site.receive("b", agreement("prepared")),
      site.receive("b", agreement("prepared")),
    ]).toEqual([[], []]);
    expect(site.receive("b", agreement("committed"))).toEqual([]);
    const [first] = site.receive("d", agreement("prepared"));
    expect(first).toBe("append 3: carried out 1.1 commit");
    const blocked = createStoreInDoubt();
    blocked.timeOut();
    expect([
      blocked.receive("b", agreement("prepared")),
      blocked.receive("d", agreement("prepared")),
    ]).toEqual([[], []]);
    expect(blocked.receive("c", decisionMessage("abort"))[0]).toBe(
      "append 3: carried out 1.1 abort",
    );
  });

  test("does not let a late agreement overwrite a reported outcome", () => {
    const site = createStoreInDoubt();
    site.timeOut();
    site.receive("b", agreement("aborted"));
    site.receive("b", agreement("prepared"));
    expect(site.receive("d", agreement("prepared"))[0]).toBe("append 3: carried out 1.1 abort");
  });

  test("rejects takeover messages from nodes that are not stores of the transaction", () => {
    const site = new TestSite("a", { participants: ["a", "b", "z"] }, [opened]);
    site.receive("c", prepare());
    expect(site.receive("z", agreement("aborted"))).toEqual([
      "reject z: this store is not part of transaction 1.1",
    ]);
    expect(site.receive("c", agreement("aborted"))).toEqual([
      'reject c: Agreement is not for "c" to send to a store',
    ]);
    expect(site.receive("c", takeOver)).toEqual([
      'reject c: TakeOver is not for "c" to send to a store',
    ]);
  });

  test("forgets the agreements and its count of inquiries when it restarts", () => {
    const prepared = {
      type: "prepared",
      tx: tx(),
      low: tx(),
      redo: [{ account: "x", balance: 3 }],
      writers,
    } as const;
    const site = new TestSite("a", { participants: writers, takesOverAfter: 1 }, [
      opened,
      prepared,
    ]);
    expect([site.timeOut(), site.timeOut()]).toEqual([sendsInquiries, sendsTakeOver]);
    site.receive("b", agreement("aborted"));
    const restarted = new TestSite("a", { participants: writers, takesOverAfter: 1 }, [
      opened,
      prepared,
    ]);
    expect([restarted.timeOut(), restarted.receive("d", agreement("prepared"))]).toEqual([
      sendsInquiries,
      [],
    ]);
  });
});

describe("a store that receives TakeOver", () => {
  test("reports its state once that is on disk", () => {
    const site = new TestSite("a", {}, [opened]);
    site.receive("c", prepare());
    expect(site.receive("b", takeOver)).toEqual(["b after 2: Agreement 1.1 prepared"]);
    site.receive("c", decisionMessage("commit"));
    expect(site.receive("b", takeOver)).toEqual(["b after 3: Agreement 1.1 committed"]);
  });

  test("aborts first if it has not voted, and later votes no", () => {
    const site = new TestSite("a", {}, [opened]);
    expect(site.receive("b", takeOver)).toEqual([
      "append 2: carried out 1.1 abort",
      "b after 2: Agreement 1.1 aborted",
    ]);
    expect(site.receive("c", prepare())).toEqual(["c after 2: Vote 1.1 no: refused"]);
  });

  test("ignores it for a transaction that has ended", () => {
    const site = new TestSite("a", {}, [opened]);
    site.receive("c", prepare(-1, 3, { low: tx(3) }));
    expect([site.receive("b", takeOver), site.receive("b", inquiry())]).toEqual([[], []]);
  });

  test("applies the decision of the store that took over", () => {
    const site = new TestSite("a", {}, [opened]);
    site.request(1, open("x", 8));
    site.receive("c", prepare());
    site.receive("b", takeOver);
    expect(site.receive("b", answer("abort"))[0]).toBe("append 3: carried out 1.1 abort");
  });
});
