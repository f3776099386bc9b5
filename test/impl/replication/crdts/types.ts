// The types of `quorate/crdt`, with the updates that tests make and what has to be seen of them.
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
import type { DataType } from "./replicated.ts";

const sum = (numbers: readonly number[]) => numbers.reduce((sum, number) => sum + number, 0);

export const growing: DataType<GCounter, number> = {
  ...gCounter,
  update: gCounter.increment,
  updates: fc.nat(5),
  isRight: (state, seen) => gCounter.value(state) === sum(seen.map(({ does }) => does)),
};

export const counter: DataType<PnCounter, number> = {
  ...pnCounter,
  update: (state, by, does) =>
    does < 0 ? pnCounter.decrement(state, by, -does) : pnCounter.increment(state, by, does),
  updates: fc.integer({ min: -5, max: 5 }),
  isRight: (state, seen) => pnCounter.value(state) === sum(seen.map(({ does }) => does)),
};

export const register: DataType<
  LwwRegister<string | null>,
  { readonly value: string; readonly now: number }
> = {
  ...lwwRegister,
  empty: lwwRegister.create(null),
  update: (state, by, { value, now }) => lwwRegister.set(state, by, value, now),
  updates: fc.record({ value: fc.string({ maxLength: 1 }), now: fc.nat(5) }),
  isRight: (state, seen) =>
    seen.length === 0
      ? state.value === null
      : seen.some(
          ({ number, does }) =>
            does.value === state.value && !seen.some(({ after }) => after.has(number)),
        ),
};

export const set: DataType<OrSet, { readonly adds: boolean; readonly element: string }> = {
  ...orSet,
  update: (state, by, { adds, element }) =>
    adds ? orSet.add(state, by, element) : orSet.remove(state, element),
  updates: fc.record({ adds: fc.boolean(), element: fc.constantFrom("x", "__proto__") }),
  isRight: (state, seen) =>
    ["x", "__proto__"].every((element) => {
      const ours = seen.filter(({ does }) => does.element === element);
      const isIn = ours.some(
        ({ number, does }) =>
          does.adds && !ours.some((removal) => !removal.does.adds && removal.after.has(number)),
      );
      return orSet.has(state, element) === isIn && orSet.value(state).includes(element) === isIn;
    }),
};

/** Inserts a text at a place, or removes what is there. */
export const text: DataType<Sequence<string>, { readonly inserts: string; readonly at: number }> = {
  ...sequence,
  update: (state, by, { inserts, at }) => {
    const { length } = sequence.value(state);
    if (inserts !== "") return sequence.insert(state, by, at % (length + 1), inserts);
    return length === 0 ? state : sequence.remove(state, at % length);
  },
  updates: fc.record({ inserts: fc.constantFrom("", "", "x", "yz"), at: fc.nat(5) }),
  isRight: (state, seen) => {
    const removals = seen.filter(({ does }) => does.inserts === "").length;
    const inserted = sum(seen.map(({ does }) => does.inserts.length));
    const { length } = sequence.value(state);
    return state.length === inserted && length <= inserted && length >= inserted - removals;
  },
};
