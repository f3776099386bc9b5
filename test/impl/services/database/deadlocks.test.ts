// Compares chooseVictims with the lock manager's cycle search on random wait-for graphs. An edge
// means that `from` waits for `to`, and a later letter is a younger transaction.
import fc from "fast-check";
import { expect, test } from "vitest";
import { chooseVictims } from "../../../../impl/services/database/deadlocks.ts";
import {
  lockManager,
  type Wait,
} from "../../../../impl/transactions/two-phase-locking/lock-manager.ts";

const NAMES = [..."abcdef"];
const name = fc.constantFrom(...NAMES);

test("chooseVictims picks the youngest transaction of each cycle, and leaves no cycle", () => {
  fc.assert(
    fc.property(fc.array(fc.record({ from: name, to: name }), { maxLength: 14 }), (all) => {
      const edges = all.filter(({ from, to }) => from !== to);
      const blockersOf = (one: string) =>
        edges.filter(({ from }) => from === one).map(({ to }) => to);
      const victims = chooseVictims(new Map(NAMES.map((one) => [one, blockersOf(one)])));
      for (const one of NAMES) {
        // A transaction must be a victim exactly if it is in a cycle with older ones that survive.
        const isLeft = ({ from }: Wait) => from === one || (from < one && !victims.has(from));
        expect(lockManager.deadlockOf(edges.filter(isLeft), one).length > 0).toBe(victims.has(one));
      }
    }),
  );
});
