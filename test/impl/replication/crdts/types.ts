// The state-based types of `quorate/crdt`, each with random updates and a check of its value.
import fc from "fast-check";
import {
  type GCounter,
  gCounter,
  type LwwRegister,
  lwwRegister,
  type OrSet,
  orSet,
  type PnCounter,
  pnCounter,
  type Sequence,
  sequence,
} from "../../../../impl/entries/crdt.ts";
import type { DataType } from "./laws.ts";

const sum = (numbers: readonly number[]) => numbers.reduce((sum, number) => sum + number, 0);

export const growOnlyCounter: DataType<GCounter, number> = {
  ...gCounter,
  update: gCounter.increment,
  updates: fc.nat(5),
  reflectsUpdates: (state, seen) =>
    gCounter.value(state) === sum(seen.map(({ operation }) => operation)),
};

export const counter: DataType<PnCounter, number> = {
  ...pnCounter,
  update: (state, by, operation) =>
    operation < 0
      ? pnCounter.decrement(state, by, -operation)
      : pnCounter.increment(state, by, operation),
  updates: fc.integer({ min: -5, max: 5 }),
  reflectsUpdates: (state, seen) =>
    pnCounter.value(state) === sum(seen.map(({ operation }) => operation)),
};

export const register: DataType<
  LwwRegister<string | null>,
  { readonly value: string; readonly now: number }
> = {
  ...lwwRegister,
  empty: lwwRegister.create(null),
  update: (state, by, { value, now }) => lwwRegister.set(state, by, value, now),
  updates: fc.record({ value: fc.string({ maxLength: 1 }), now: fc.nat(5) }),
  reflectsUpdates: (state, seen) =>
    seen.length === 0
      ? state.value === null
      : seen.some(
          ({ number, operation }) =>
            operation.value === state.value && !seen.some(({ after }) => after.has(number)),
        ),
};

export const set: DataType<OrSet, { readonly adds: boolean; readonly element: string }> = {
  ...orSet,
  update: (state, by, { adds, element }) =>
    adds ? orSet.add(state, by, element) : orSet.remove(state, element),
  updates: fc.record({ adds: fc.boolean(), element: fc.constantFrom("x", "__proto__") }),
  reflectsUpdates: (state, seen) =>
    ["x", "__proto__"].every((element) => {
      const relevant = seen.filter(({ operation }) => operation.element === element);
      const isPresent = relevant.some(
        ({ number, operation }) =>
          operation.adds &&
          !relevant.some((removal) => !removal.operation.adds && removal.after.has(number)),
      );
      return (
        orSet.has(state, element) === isPresent &&
        orSet.value(state).includes(element) === isPresent
      );
    }),
};

/** An update inserts a text at a position, or removes one character if the text is empty. */
export const text: DataType<Sequence<string>, { readonly inserts: string; readonly at: number }> = {
  ...sequence,
  update: (state, by, { inserts, at }) => {
    const { length } = sequence.value(state);
    if (inserts !== "") return sequence.insert(state, by, at % (length + 1), inserts);
    return length === 0 ? state : sequence.remove(state, at % length);
  },
  updates: fc.record({ inserts: fc.constantFrom("", "", "x", "yz"), at: fc.nat(5) }),
  reflectsUpdates: (state, seen) => {
    const removals = seen.filter(({ operation }) => operation.inserts === "").length;
    const inserted = sum(seen.map(({ operation }) => operation.inserts.length));
    const { length } = sequence.value(state);
    return state.length === inserted && length <= inserted && length >= inserted - removals;
  },
};
