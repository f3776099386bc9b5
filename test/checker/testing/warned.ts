// Specs in which the search finds nothing, but whose source has a mistake or gets a warning.
import {
  eventually,
  forEach,
  instance,
  oneOf,
  range,
  setOf,
  spec,
} from "../../../specs/language/index.ts";

/** It depends on the order of a set. */
const picker = () =>
  spec({
    name: "picker",
    state: { free: setOf(range(1, 2)), picked: range(0, 2) },
    init: { free: [1, 2], picked: 0 },
    actions: { pick: { effect: (s) => void (s.picked = [...s.free][0]) } },
    terminal: (s) => s.picked > 0,
  });

const toggle = () =>
  spec({
    name: "toggle",
    state: { n: range(0, 1) },
    init: { params: { n: range(0, 1) }, state: ({ n }) => ({ n }) },
    actions: { flip: { effect: (s) => void (s.n = 1 - s.n) } },
    fairness: { flip: "weak" },
    liveness: {
      isSmall: eventually((s) => s.n < 2),
      isZero: eventually((s) => s.n === 0),
      reaches: forEach(range(0, 1), (n) => eventually((s) => s.n >= n)),
    },
  });

const idle = () =>
  spec({
    name: "idle",
    state: { n: range(0, 1) },
    init: { n: 0 },
    actions: { wait: { effect: () => {} } },
    liveness: {
      // quorate-accept: it is meant to be trivial
      rests: eventually((s) => s.n === 0),
    },
  });

/** Its step changes a copy, so nothing is ever sold. */
const seats = () =>
  spec({
    name: "seats",
    state: { sold: range(0, 2) },
    init: { sold: 0 },
    actions: { buy: { effect: ({ sold }) => void sold++ } },
    invariants: { neverOversold: (s) => s.sold <= 1 },
  });

/** Its invariant is violated only because of the misspelling. */
const orders = () =>
  spec({
    name: "orders",
    state: { status: oneOf("open", "paid") },
    init: { status: "paid" },
    actions: { wait: { effect: () => {} } },
    invariants: { isPaid: (s) => (s.status as string) === "payed" },
  });

export const lostWrite = instance(seats, {});
export const misspelled = instance(orders, {});
export const expectsViolation = instance(orders, {}, { expect: { verdict: "violated" } });
export const flawed = instance(picker, {});
export const startsAnywhere = instance(toggle, {});
export const accepted = instance(idle, {});
