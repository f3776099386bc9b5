// A spec that fails in a different way for each of its properties.
import {
  alwaysReachable,
  eventually,
  explain,
  instance,
  range,
  refinement,
  spec,
} from "../../../specs/language/index.ts";

const oneSale = () =>
  spec({
    name: "one-sale",
    state: { sales: range(0, 999) },
    init: { sales: 0 },
    actions: { sellOnce: { guard: (s) => s.sales === 0, effect: (s) => void s.sales++ } },
  });

/** Sells one ticket more than it has seats, and then stops. */
export const tickets = ({ seats }: { seats: number }) =>
  spec({
    name: "tickets",
    state: { sold: range(0, 999) },
    init: { sold: 0 },
    actions: {
      sell: { guard: { hasSeat: (s) => s.sold <= seats }, effect: (s) => void s.sold++ },
    },
    fairness: { sell: "weak" },
    invariants: {
      notOversold: (s) => {
        explain(() => `${s.sold} tickets were sold`);
        return s.sold <= seats;
      },
      nobodyStands: (s) => s.sold - seats <= 0,
    },
    steps: { stopsWhenFull: (before, after) => before.sold < seats || after.sold === before.sold },
    refines: { sellsOnce: refinement(instance(oneSale, {}), (s) => ({ sales: s.sold })) },
    liveness: {
      sellsAll: eventually((s) => s.sold === 999),
      canFill: alwaysReachable((s) => s.sold === seats),
    },
    witnesses: { isHit: (s) => s.sold > 900 },
  });
