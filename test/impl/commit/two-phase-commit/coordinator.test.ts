// Tests the coordinator of two-phase commit. `transfer(id)` moves 5 from account x at a to y at b.
// `presumed` selects the variant: presumed abort, commit or nothing.
//
// A `TestSite` is one node, driven by hand: c coordinates, and the stores (participants) a and b
// hold accounts. Each input returns its effects as text. "append 2: …" writes log record 2, and
// "b after 2: …" sends to b once that record is on disk (0: at once). "s#1" is the client's request
// 1, and "set …" starts a timer. Transaction 1.2, or `tx(2)`, is the second since the coordinator's
// first start. All transactions before `low` have ended.
import { describe, expect, test } from "vitest";
import type { Message } from "../../../../impl/commit/two-phase-commit/schema.ts";
import type { Presumed } from "../../../../impl/commit/two-phase-commit/variants.ts";
import {
  aborted,
  ack,
  committed,
  decisionMessage,
  inquiry,
  noVote,
  TestSite,
  transfer,
  tx,
  vote,
} from "./test-site.ts";

const startTransfer = (presumed: Presumed, more = {}) => {
  const site = new TestSite("c", { presumed });
  site.request(1, transfer("t", more));
  site.syncTo(site.state.lsn);
  return site;
};

describe("the coordinator, when a transfer commits,", () => {
  test("logs the decision and ends after all acknowledgements, with presumed abort", () => {
    const site = new TestSite("c");
    expect(site.request(1, transfer("t"))).toEqual([
      "append 1: started 1",
      "a after 1: Prepare 1.1 low 1.1 x-5 (a b)",
      "b after 1: Prepare 1.1 low 1.1 y+5 (a b)",
      "set transaction 1.1 500-1000",
    ]);

    // The last vote leads to the decision.
    expect(site.syncTo(1)).toEqual([]);
    expect(site.receive("a", vote("yes"))).toEqual([]);
    expect(site.receive("b", vote("yes"))).toEqual([
      "append 2: decided 1.1 t: committed",
      "s#1 after 2: committed",
      "a after 2: Decision 1.1 commit",
      "b after 2: Decision 1.1 commit",
      "set transaction 1.1 200-400",
    ]);

    // The last store's acknowledgement ends the transaction. A duplicate does not count.
    expect(site.syncTo(2)).toEqual([]);
    expect(site.receive("a", ack())).toEqual([]);
    expect(site.receive("a", ack())).toEqual([]);
    expect(site.receive("b", ack())).toEqual(["append 3: end 1.1", "cancel transaction 1.1"]);
    // The transaction is now forgotten, so a stale inquiry gets the presumed answer.
    expect(site.receive("b", inquiry())).toEqual(["b after 0: Decision 1.1 abort"]);
  });

  test("logs the stores first and needs no acknowledgements, with presumed commit", () => {
    const site = new TestSite("c", { presumed: "commit" });
    expect(site.request(1, transfer("t"))).toEqual([
      "append 1: started 1",
      "append 2: collecting 1.1 t",
      "a after 2: Prepare 1.1 low 1.1 x-5 (a b)",
      "b after 2: Prepare 1.1 low 1.1 y+5 (a b)",
      "set transaction 1.1 500-1000",
    ]);
    site.syncTo(2);
    site.receive("a", vote("yes"));
    expect(site.receive("b", vote("yes"))).toEqual([
      "append 3: decided 1.1 t: committed",
      "s#1 after 3: committed",
      "a after 3: Decision 1.1 commit",
      "b after 3: Decision 1.1 commit",
    ]);

    // An inquiry gets "commit" both before the transaction is forgotten and, by presumption, after.
    expect(site.receive("a", inquiry())).toEqual(["a after 3: Decision 1.1 commit"]);
    expect(site.syncTo(3)).toEqual(["cancel transaction 1.1"]);
    expect(site.receive("a", inquiry())).toEqual(["a after 0: Decision 1.1 commit"]);
  });

  test("expects no acknowledgement from a read-only store", () => {
    // The money moves within a. b only checks a minimum balance.
    const site = startTransfer("abort", {
      to: { store: "a", account: "y" },
      provided: [{ store: "b", account: "z", atLeast: 3 }],
    });
    expect(site.receive("b", vote("readOnly"))).toEqual([]);
    expect(site.receive("a", vote("yes"))).toContain("a after 2: Decision 1.1 commit");
    site.syncTo(2);
    expect(site.receive("b", ack())).toEqual([]);
    expect(site.receive("a", ack())).toContain("append 3: end 1.1");
  });
});

describe("the coordinator, when a transfer aborts,", () => {
  const abortReply = "s#1 after 2: aborted (insufficient funds at b)";
  test.each<[presumed: Presumed, afterNoVote: string[], afterAck: string[]]>([
    [
      "abort",
      [
        "append 2: decided 1.1 t: aborted (insufficient funds at b)",
        abortReply,
        "a after 0: Decision 1.1 abort",
      ],
      [],
    ],
    [
      "nothing",
      [
        "append 2: decided 1.1 t: aborted (insufficient funds at b)",
        abortReply,
        "a after 2: Decision 1.1 abort",
        "set transaction 1.1 200-400",
      ],
      ["append 3: end 1.1", "cancel transaction 1.1"],
    ],
    [
      "commit",
      [
        "s#1 after 0: aborted (insufficient funds at b)",
        "a after 0: Decision 1.1 abort",
        "set transaction 1.1 200-400",
      ],
      ["append 3: end 1.1", "cancel transaction 1.1"],
    ],
  ])("logs and sends the decision as presumed %s requires", (presumed, afterNoVote, afterAck) => {
    const site = startTransfer(presumed);
    expect(site.receive("b", noVote())).toEqual(afterNoVote);
    site.syncTo(site.state.lsn);
    expect(site.receive("a", vote("yes"))).toEqual([]);
    expect(site.receive("a", ack())).toEqual(afterAck);
  });

  test("resends the decision after a timeout until every store acknowledges it", () => {
    const site = startTransfer("nothing");
    site.receive("a", vote("yes"));
    expect(site.timeOut()).toEqual([
      "append 2: decided 1.1 t: aborted (timeout at b)",
      "s#1 after 2: aborted (timeout at b)",
      "a after 2: Decision 1.1 abort",
      "b after 2: Decision 1.1 abort",
      "set transaction 1.1 200-400",
    ]);

    // Only b, which has not acknowledged, gets the decision again.
    site.syncTo(2);
    site.receive("a", ack());
    expect(site.timeOut()).toEqual([
      "b after 2: Decision 1.1 abort",
      "set transaction 1.1 200-400",
    ]);
    expect(site.receive("b", ack())).toEqual(["append 3: end 1.1", "cancel transaction 1.1"]);
    expect(site.timeOut()).toEqual([]);
  });

  test("does not start the vote timeout before Prepare has been sent", () => {
    const site = new TestSite("c");
    site.request(1, transfer("t"));
    expect(site.timeOut()).toEqual(["set transaction 1.1 500-1000"]);
  });
});

describe("the coordinator, while it collects votes,", () => {
  test("counts a duplicated vote once, and rejects unexpected messages", () => {
    const site = startTransfer("abort");
    expect([site.receive("a", vote("yes")), site.receive("a", vote("yes"))]).toEqual([[], []]);
    const singleStore = startTransfer("abort", { to: { store: "a", account: "z" } });
    expect(singleStore.receive("b", vote("yes"))).toEqual([
      "reject b: this store is not part of transaction 1.1",
    ]);
    expect(singleStore.receive("z", vote("yes"))).toEqual([
      'reject z: "z" is not one of the stores',
    ]);
    expect(singleStore.receive("a", decisionMessage("commit"))).toEqual([
      "reject a: Decision is for stores, and this is the coordinator",
    ]);
  });

  test("does not answer an inquiry", () => {
    expect(startTransfer("abort").receive("a", inquiry())).toEqual([]);
  });
});

describe("a restarted coordinator", () => {
  const records = [{ type: "started", start: 4 }] as const;
  const decided = (outcome: typeof committed | typeof aborted) =>
    ({ type: "decided", tx: tx(1, 4), transfer: transfer("t"), outcome }) as const;
  const collecting = { type: "collecting", tx: tx(1, 4), transfer: transfer("t") } as const;
  const end = { type: "end", tx: tx(1, 4), outcome: aborted } as const;

  // Columns: variant, description, log records, and the decision to resend with its recipients.
  test.each([
    ["nothing", "nothing", [], []],
    ["abort", "a commit", [decided(committed)], ["commit", "a b"]],
    ["abort", "a commit that ended", [decided(committed), end], []],
    ["abort", "an abort", [decided(aborted)], []],
    ["nothing", "an abort", [decided(aborted)], ["abort", "a b"]],
    ["commit", "a collecting record", [collecting], ["abort", "a b"]],
    ["commit", "a collecting record that ended", [collecting, end], []],
    ["commit", "a commit", [collecting, decided(committed)], []],
  ] as const)(
    "resends only unfinished decisions: presumed %s, with %s in the log",
    (presumed, _, more, [decision, to]) => {
      const { bootEffects } = new TestSite("c", { presumed }, [...records, ...more]);
      const expected = (to?.split(" ") ?? []).map(
        (store) => `${store} after 0: Decision 4.1 ${decision}`,
      );
      expect(bootEffects.filter((line) => line.includes("Decision"))).toEqual(expected);
      expect(bootEffects.includes("set transaction 4.1 200-400")).toBe(decision !== undefined);
    },
  );

  test("uses a new start number, and sends Prepare only once that is on disk", () => {
    const site = new TestSite("c", {}, records);
    expect(site.request(1, transfer("t"))).toContain("append 2: started 5");
    expect(site.request(2, transfer("u"))).toContain("a after 2: Prepare 5.2 low 5.1 x-5 (a b)");
  });
});

describe("a transfer that finds an account locked", () => {
  const locked = (number = 1): Message => ({
    type: "Vote",
    tx: tx(number),
    vote: "no",
    reason: "locked",
  });

  test("is retried as a new transaction, whose outcome all its clients get", () => {
    const site = startTransfer("abort");

    // The coordinator sets a timer for the retry, and replies to nobody.
    const lines = site.receive("b", locked());
    expect(lines[0]).toBe("set locked 1.1 10-20");
    expect(lines.filter((line) => line.startsWith("s#"))).toEqual([]);
    site.syncTo(2);

    // A second client asks for the same transfer. Then the retry, 1.2, commits.
    expect(site.request(7, transfer("t"), "other")).toEqual([]);
    expect(site.fireTimer({ type: "locked", key: "1.1" })[0]).toMatch(/^a after 1: Prepare 1.2/);
    site.receive("a", vote("yes", 2));
    const replies = site.receive("b", vote("yes", 2)).filter((line) => line.includes("#"));
    expect(replies).toEqual(["s#1 after 3: committed", "other#7 after 3: committed"]);
  });

  test("aborts once lockedTries is used up", () => {
    const site = new TestSite("c", { lockedTries: 1 });
    site.request(1, transfer("t"));
    site.syncTo(1);
    site.receive("b", locked());
    site.fireTimer({ type: "locked", key: "1.1" });
    expect(site.receive("b", locked(2))).toContain("s#1 after 3: aborted (locked at b)");
  });
});

describe("a repeated transfer", () => {
  test("gets the outcome of the original, before or after the decision", () => {
    const site = startTransfer("abort");
    expect(site.request(1, transfer("t"))).toEqual([]);
    expect(site.request(7, transfer("t"), "other")).toEqual([]);
    expect(site.receive("b", noVote())).toContain(
      "other#7 after 2: aborted (insufficient funds at b)",
    );
    expect(site.request(8, transfer("t"), "other")).toEqual([
      "other#8 after 2: aborted (insufficient funds at b)",
    ]);
  });

  test("gets the original outcome after a restart", () => {
    const site = new TestSite("c", {}, [
      { type: "decided", tx: tx(), transfer: transfer("t"), outcome: committed },
    ]);
    expect(site.request(1, transfer("t"))).toEqual(["s#1 after 0: committed"]);
  });

  test("gets the original abort if only the end record has it", () => {
    const site = new TestSite("c", { presumed: "commit" }, [
      { type: "collecting", tx: tx(), transfer: transfer("t") },
      { type: "end", tx: tx(), outcome: aborted },
    ]);
    expect(site.request(1, transfer("t"))).toEqual(["s#1 after 0: aborted (timeout at b)"]);
  });

  test("is refused if it differs from the original", () => {
    const site = startTransfer("abort");
    expect(site.request(2, transfer("t", { amount: 6 }))).toEqual([
      's#2 after 0: refused: "t" was another transfer; give a new one an id of its own',
    ]);
  });

  test("is refused once its outcome has been forgotten", () => {
    const site = new TestSite("c", { limits: { results: 1 } });
    for (const [i, id] of ["t", "u", "v"].entries()) {
      site.request(i + 1, transfer(id));
      site.syncTo(site.state.lsn);
      site.receive("a", noVote(i + 1));
      site.syncTo(site.state.lsn);
    }

    // The outcomes of the last two are still known. The oldest is refused, and a new id is
    // accepted.
    expect(site.request(9, transfer("v"))[0]).toMatch(/aborted/);
    expect(site.request(9, transfer("u"))[0]).toMatch(/aborted/);
    expect(site.request(9, transfer("t"))).toEqual([
      expect.stringMatching(/refused: "t" was asked for more than 1 transfers ago/),
    ]);
    expect(site.request(9, transfer("w"))[0]).toMatch(/Prepare/);
  });

  test("is not executed again after a checkpoint and a restart", () => {
    const limits = { results: 1, log: 4 };
    const site = new TestSite("c", { limits });
    const ids = ["t", "u", "v", "w", "x"];
    for (const [i, id] of ids.entries()) {
      site.request(i, transfer(id));
      site.syncTo(site.state.lsn);
      site.receive("a", noVote(i + 1));
      site.syncTo(site.state.lsn);
    }

    // Restart from the records that the checkpoint did not discard.
    const records = site.effects
      .flatMap((effect) => (effect.kind === "append" ? effect.records : []))
      .slice(site.state.discarded);
    expect(records.some(({ type }) => type === "forgotten")).toBe(true);
    const restarted = new TestSite("c", { limits }, records, site.state.lsn);
    const answers = ids.map((id, i) => restarted.request(i, transfer(id))[0]);
    expect(answers.map((answer) => /refused|aborted/.exec(answer)?.[0])).toEqual([
      "refused",
      "refused",
      "refused",
      "aborted",
      "aborted",
    ]);
  });
});

test("the coordinator is unavailable while limits.transactions transfers are in progress", () => {
  const site = new TestSite("c", { limits: { transactions: 1 } });
  site.request(1, transfer("t"));
  expect(site.request(2, transfer("u"))).toEqual([
    "s#2 after 0: unavailable: 1 transactions are in progress, which is the limit; try again later",
  ]);
});
