// The coordinator remembers a digest (hash) of each transfer, to tell a retry from another transfer
// with the same id.
import { expect, test } from "vitest";
import { digestTransfer } from "../../../../impl/commit/two-phase-commit/deduplication.ts";
import type { Transfer } from "../../../../impl/commit/two-phase-commit/schema.ts";

const [x, y, z] = [
  { store: "a", account: "x" },
  { store: "b", account: "y" },
  { store: "b", account: "z" },
];
const transfer: Transfer = { type: "transfer", id: "t", from: x, to: y, amount: 5 };

test("digestTransfer ignores the order of fields, and undefined fields", () => {
  const reordered = {
    amount: 5,
    to: { account: "y", store: "b" },
    from: x,
    id: "t",
    type: "transfer",
  } as const;
  expect(digestTransfer(reordered)).toBe(digestTransfer(transfer));
  expect(digestTransfer({ ...transfer, also: undefined } as unknown as Transfer)).toBe(
    digestTransfer(transfer),
  );
});

test("digestTransfer gives different transfers different digests", () => {
  const transfers: Transfer[] = [
    transfer,
    { ...transfer, to: z },
    { ...transfer, from: z },
    { ...transfer, from: y, to: x },
    { ...transfer, also: [{ ...z, amount: 1 }] },
    { ...transfer, also: [{ ...z, amount: 2 }] },
    { ...transfer, provided: [{ ...z, atLeast: 1 }] },
    ...Array.from({ length: 10_000 }, (_, i) => ({ ...transfer, amount: i + 6 })),
  ];
  expect(new Set(transfers.map(digestTransfer)).size).toBe(transfers.length);
});
