// A checkpoint is a record that replaces a node's log once that exceeds `limits.log` records.
//
// A `TestSite` is one node, driven by hand: c coordinates, and the stores (participants) a and b
// hold accounts. Each input returns its effects as text. "append 2: …" writes log record 2, and
// "b after 2: …" sends to b once that record is on disk (0: at once). "s#1" is the client's request
// 1, and "set …" starts a timer. Transaction 1.2, or `tx(2)`, is the second since the coordinator's
// first start. `prepare(amount = -5, n = 1)` asks to add the amount to account x in transaction
// 1.n.
import { describe, expect, test } from "vitest";
import { digestTransfer } from "../../../../impl/commit/two-phase-commit/deduplication.ts";
import { storeCheckpoint } from "../../../../impl/commit/two-phase-commit/records.ts";
import type { CommitRecord } from "../../../../impl/commit/two-phase-commit/schema.ts";
import type { Participant } from "../../../../impl/commit/two-phase-commit/state.ts";
import {
  ack,
  balance,
  committed,
  decisionMessage,
  inquiry,
  noVote,
  prepare,
  TestSite,
  transfer,
  tx,
  vote,
} from "./test-site.ts";

const limits = { log: 3 };
/** The position in the log of a store's checkpoint, which follows four records. */
const STORE_CHECKPOINT_LSN = 5;
const opened = { type: "opened", account: "x", amount: 8 } as const;

/** Runs the inputs, and returns the checkpoint record that they cause. */
const captureCheckpoint = (site: TestSite, act: () => readonly string[]): CommitRecord => {
  const line = act().find((effect) => effect.includes("Checkpoint"))!;
  expect(site.state.discarded).toBe(site.state.lsn - 1);
  return JSON.parse(line.slice(line.indexOf("{")));
};

describe("a store's checkpoint", () => {
  test("keeps its accounts and the transactions in doubt", () => {
    const site = new TestSite("a", { limits }, [
      opened,
      { ...opened, account: "y" },
      { ...opened, account: "z" },
    ]);

    // The fourth record exceeds the limit.
    const lines = site.receive("c", prepare());
    expect(lines.at(-1)).toBe("discard to 4 after 5");
    const checkpoint = JSON.parse(
      lines.find((line) => line.includes("Checkpoint"))!.slice("append 5: ".length),
    );

    // After a restart, the store asks for the outcome, and x stays locked.
    const restarted = new TestSite("a", { limits }, [checkpoint], STORE_CHECKPOINT_LSN);
    expect(restarted.bootEffects).toEqual(["set transaction 1.1 300-600"]);
    expect(restarted.timeOut()).toEqual([
      "set transaction 1.1 300-600",
      "c after 0: Inquiry 1.1",
      "b after 0: Inquiry 1.1",
    ]);
    expect([restarted.request(1, balance("x")), restarted.request(2, balance("y"))]).toEqual([
      ["s#1 after 0: locked"],
      ["s#2 after 0: balance 8"],
    ]);

    // The commit takes 5 of x's 8.
    restarted.receive("c", decisionMessage("commit"));
    expect(restarted.request(3, balance("x"))).toEqual(["s#3 after 6: balance 3"]);
  });

  test.each([{ joining: 7 }, { since: tx(2) }, { term: 3 }])("passes on %j", (field) => {
    const first = {
      type: "participantCheckpoint",
      low: tx(2),
      accounts: [],
      transactions: [],
      ...field,
    };
    const site = new TestSite("a", {}, [first as CommitRecord]);
    expect(storeCheckpoint(site.memory.state as Participant)).toEqual(first);
  });

  test("restores the same state if older records are still on disk", () => {
    const site = new TestSite("a", { limits }, [opened, opened]);
    site.receive("c", prepare());
    const checkpoint = captureCheckpoint(site, () => site.receive("c", decisionMessage("commit")));
    const carriedOut = { type: "carriedOut", tx: tx(), decision: "commit" } as const;
    for (const olderRecords of [[], [carriedOut]]) {
      const restarted = new TestSite(
        "a",
        { limits },
        [...olderRecords, checkpoint],
        STORE_CHECKPOINT_LSN,
      );
      expect(restarted.request(1, balance("x"))).toEqual(["s#1 after 0: balance 3"]);
      expect(restarted.receive("b", inquiry())).toEqual(["b after 0: Answer 1.1 commit"]);
    }
  });
});

test("a store restarted from a checkpoint ignores transactions that had ended", () => {
  const accounts = [{ account: "x", opened: 8, balance: 3 }];

  // All transactions before `low` have ended. So 1.1 is ignored, and 1.2 is prepared.
  const site = new TestSite("a", {}, [
    { type: "participantCheckpoint", low: tx(2), accounts, transactions: [] },
  ]);
  expect([site.receive("c", prepare()), site.receive("b", inquiry())]).toEqual([[], []]);
  expect(site.receive("c", prepare(-1, 2, { low: tx(2) }))).toContain("append 2: prepared 1.2 x=2");
});

describe("the coordinator's checkpoint", () => {
  test("keeps unacknowledged decisions and the outcomes of transfers", () => {
    const site = new TestSite("c", { limits });

    // Transfer t aborts.
    site.request(1, transfer("t"));
    site.syncTo(1);
    site.receive("a", noVote());
    site.syncTo(2);

    // Transfer u commits, but only a acknowledges that.
    site.request(2, transfer("u"));
    site.receive("a", vote("yes", 2));
    site.receive("b", vote("yes", 2));
    site.syncTo(3);
    site.receive("a", ack(2));

    // Transfer v aborts, and takes the log past its limit.
    const checkpoint = captureCheckpoint(site, () => [
      ...site.request(3, transfer("v")),
      ...site.receive("a", noVote(3)),
    ]);

    // After a restart, the coordinator resends the decision on u.
    const checkpointLsn = 6;
    const restarted = new TestSite("c", { limits }, [checkpoint], checkpointLsn);
    expect(restarted.bootEffects.filter((line) => line.includes("Decision"))).toEqual([
      "a after 0: Decision 1.2 commit",
      "b after 0: Decision 1.2 commit",
    ]);

    // Retries get their original outcomes, and a new transfer belongs to the second start.
    const replies = ["t", "u", "v"].map((id, i) => restarted.request(i, transfer(id))[0]);
    const refused = (seq: number) => `s#${seq} after 0: aborted (insufficient funds at a)`;
    expect(replies).toEqual([refused(0), "s#1 after 0: committed", refused(2)]);
    expect(restarted.request(9, transfer("w"))[0]).toBe("append 7: started 2");
  });

  test("does not grow with the number of payees of a finished transfer", () => {
    const measureCheckpoint = (payees: number): number => {
      const site = new TestSite("c", { limits });
      const also = Array.from({ length: payees }, (_, i) => ({
        store: "b",
        account: `z${i}`,
        amount: 1,
      }));

      // Abort the transfer with the payees, and then two more to cause a checkpoint.
      site.request(1, transfer("t", { also }));
      site.syncTo(1);
      site.receive("a", noVote());
      site.syncTo(2);
      site.request(2, transfer("u"));
      site.receive("a", noVote(2));
      const checkpoint = captureCheckpoint(site, () => [
        ...site.request(3, transfer("v")),
        ...site.receive("a", noVote(3)),
      ]);
      return JSON.stringify(checkpoint).length;
    };
    expect(measureCheckpoint(1_000)).toBe(measureCheckpoint(1));
  });

  test("leads a restarted coordinator to abort the undecided transactions", () => {
    const checkpoint = {
      type: "coordinatorCheckpoint",
      start: 1,
      transactions: [
        { tx: tx(1), transfer: transfer("t"), outcome: null },
        { tx: tx(2), transfer: transfer("u"), outcome: committed },
      ],
      remembered: [{ id: "u", digest: digestTransfer(transfer("u")), outcome: committed }],
    } as const;
    const site = new TestSite("c", { limits, presumed: "commit" }, [checkpoint]);
    expect(site.bootEffects.filter((line) => line.includes("Decision"))).toEqual([
      "a after 0: Decision 1.1 abort",
      "b after 0: Decision 1.1 abort",
    ]);
    expect(site.request(1, transfer("t"))).toEqual(["s#1 after 0: aborted (restarted)"]);
  });
});
