import { expect, test } from "vitest";
import { OutgoingTransfer } from "../../../../impl/kit/machine/outgoing-transfer.ts";
import { systemEnvironment } from "../../../../impl/kit/system-environment.ts";

const offer = { index: 5, logBase: 5, leadership: { term: 1 } };

const startTransfer = () => {
  const time = { nowMs: 0 };
  const clock = { monotonicMs: () => time.nowMs, wallMs: () => time.nowMs };
  const environment = { ...systemEnvironment, clock, createId: () => "id" };
  const transfer = new OutgoingTransfer(offer, ["contents"], { type: "Snapshot" }, environment);
  const sent: object[] = [];
  const send = (part: object) => void sent.push(part);
  const advance = (term: number) => transfer.advance(send, { term });
  const acknowledge = (next: number | null, id = "id") =>
    transfer.handleAck(send, { type: "SnapshotPartAck", id, next });
  advance(1);
  return { transfer, time, sent, advance, acknowledge };
};

test("a transfer continues in a later term only if the log still reaches back to its snapshot", () => {
  const { transfer } = startTransfer();
  const canContinue = (logBase: number, term: number) =>
    transfer.canContinue({ index: 9, logBase, leadership: { term } });
  expect([canContinue(6, 1), canContinue(5, 2), canContinue(6, 2)]).toEqual([true, true, false]);
});

test("a transfer ends with the latest term, and keeps the log for a while after that", () => {
  const { transfer, time, sent, advance, acknowledge } = startTransfer();
  advance(1);
  expect(sent).toMatchObject([{ at: 0, text: "contents" }]);
  acknowledge(1);
  advance(2);
  expect(sent[1]).toMatchObject({ at: 1, message: { type: "Snapshot", term: 2 } });
  expect(transfer.canContinue(offer)).toBe(true);
  acknowledge(2);
  expect([transfer.canContinue(offer), transfer.isObsolete]).toEqual([false, false]);
  time.nowMs = 10_001;
  expect(transfer.isObsolete).toBe(true);
});

test("a rejected transfer sends nothing more", () => {
  const { transfer, sent, acknowledge } = startTransfer();
  acknowledge(null);
  acknowledge(null, "id 0");
  expect([sent.length, transfer.isObsolete]).toEqual([1, true]);
});
