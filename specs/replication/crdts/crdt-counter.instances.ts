// Instances of the G-counter and the PN-counter, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { crdtCounter, joined } from "./crdt-counter.ts";
import { ignoresStates, losesLast, needNotArrive, replacesState, updatesInTurn } from "./state-based.mutants.ts";

export { crdtCounter };

const instance = instancesOf(import.meta.url);

export const grows = instance(
  crdtCounter,
  { replicas: 2, updates: 3 },
  { name: "g-counter", expect: { states: 109, generated: 643, depth: 7 } },
);
export const shrinks = instance(
  crdtCounter,
  { replicas: 2, updates: 3, decrements: true },
  { name: "pn-counter", expect: { states: 769, generated: 4_757, depth: 7 } },
);
export const three = instance(
  crdtCounter,
  { replicas: 3, updates: 2, decrements: true },
  { name: "three-replicas", expect: { states: 661, generated: 4_039, depth: 7 } },
);

export const larger = instance(
  crdtCounter,
  { replicas: 3, updates: 3, decrements: true },
  { name: "larger", expect: { states: 18_949, generated: 172_447, depth: 10 } },
);

export const ignores = ignoresStates(grows, [], { after: 2 });
export const replaces = replacesState(grows, [], { after: 4 });
export const unfair = needNotArrive(grows, { after: 1 });
export const inTurn = updatesInTurn(grows);
export const lastIsLost = losesLast(grows);

export const addsUp = mutant(grows, "the merge adds the counts up", {
  actions: {
    replicaMerges: {
      effect: (s, { r, m }) => {
        // As far as the domain goes.
        s.replica[r].state = joined(s.replica[r].state, m.state, (a, b) => Math.min(a + b, 3));
        for (const update of m.seen) s.replica[r].seen.add(update);
      },
    },
  },
  breaks: "showsWhatItHasSeen",
  after: 2,
  also: ["sameUpdatesSameState"],
});
