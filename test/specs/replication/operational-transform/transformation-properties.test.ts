// Checks the operational transformation properties TP1 and TP2 on all edits of a three-character
// text.
//
// `transformed(b, a)` adjusts the edit b so that it can run after the concurrent edit a. TP2 says
// that adjusting an edit for two others gives the same edit in either order. `by` is the author.
import { expect, test } from "vitest";
import {
  type Edit,
  executed,
  original,
  transformed,
} from "../../../../specs/replication/operational-transform/edit.ts";

const text = original(3);
const editsOf = (by: number): Edit[] => [
  ...[0, 1, 2, 3].map((at): Edit => ({ does: "insert", at, by })),
  ...[0, 1, 2].map((at): Edit => ({ does: "delete", at, by })),
];

test("TP1: two edits in either order give the same text", () => {
  for (const a of editsOf(1)) {
    for (const b of editsOf(2)) {
      const aFirst = executed(executed(text, a), transformed(b, a));
      const bFirst = executed(executed(text, b), transformed(a, b));
      expect([a, b, aFirst]).toEqual([a, b, bFirst]);
    }
  }
});

test("TP2 fails, but only if a deletion brings two insertions to the same position", () => {
  const broken = editsOf(1).flatMap((a) =>
    editsOf(2).flatMap((b) =>
      editsOf(3)
        .filter((c) => {
          const afterAB = transformed(transformed(c, a), transformed(b, a));
          const afterBA = transformed(transformed(c, b), transformed(a, b));
          return afterAB.does !== afterBA.does || afterAB.at !== afterBA.at;
        })
        .map((c) => [a, b, c]),
    ),
  );
  expect(broken).not.toEqual([]);
  for (const edits of broken) {
    const insertions = edits
      .filter(({ does }) => does === "insert")
      .map(({ at }) => at)
      .sort();
    const [deletion] = edits.filter(({ does }) => does === "delete");
    expect(insertions).toEqual([deletion.at, deletion.at + 1]);
  }
});
