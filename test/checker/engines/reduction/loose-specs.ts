// Random specs of processes that share little, so that there is something to reduce. Each has few properties: one hides the next.
import fc from "fast-check";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import {
  type AnySpec,
  type Instance,
  instance,
  listOf,
  range,
  refinement,
  setOf,
  spec,
} from "../../../../specs/language/index.ts";

const V = range(0, 2);
const NAMES = ["p0", "p1", "p2", "x", "y"];

/** Takes any step but one. */
const pair = ({ from, to }: { from: number; to: number }) =>
  spec({
    name: "pair",
    state: { n: range(0, 8) },
    init: { n: 0 },
    actions: {
      go: {
        params: { n: range(0, 8) },
        guard: (s, { n }) => s.n !== from || n !== to,
        effect: (s, { n }) => void (s.n = n),
      },
    },
  });

export const looseSpec = (seed: number): Instance<AnySpec> => {
  const dice = fc.sample(fc.noBias(fc.nat(999_999)), { seed, numRuns: 400 });
  const below = (n: number) => dice.pop()! % n;
  const pick = <T>(...items: T[]): T => items[below(items.length)];
  const question = (): ((s: Untyped) => boolean) => {
    const [name, v] = [pick(...NAMES), below(3)];
    if (below(6) === 0)
      return pick<(s: Untyped) => boolean>(
        (s) => s.set.has(v),
        (s) => s.set.size === 0,
        (s) => s.list[0] === v,
      );
    return below(3) === 0 ? (s) => s[name] !== v : (s) => s[name] === v;
  };
  const both = () => {
    const [one, other] = [question(), question()];
    return (s: Untyped) => one(s) && other(s);
  };
  const deed = () => {
    const [name, from, v] = [pick("x", "y"), pick(...NAMES), below(3)];
    if (below(2) === 0) return (s: Untyped) => (s[name] = v);
    return pick<(s: Untyped) => unknown>(
      (s) => (s[name] = s[from]),
      (s) => (s[name] = s[from] + 1),
      (s) => s.set.add(v),
      (s) => s.set.remove(v),
      (s) => s.list.length < 2 && s.list.push(v),
      (s) => s.list.shift(),
    );
  };
  const action = (i: number) => {
    const [own, from] = [NAMES[i % 3], i < 6 ? Math.floor(i / 3) : below(3)];
    const [to, asks, does] = [
      below(4) === 0 ? below(3) : (from + 1) % 3,
      below(4) === 0 && question(),
      below(2) === 0 && deed(),
    ];
    const effect = (s: Untyped) => {
      if (does) does(s);
      s[own] = to;
    };
    return {
      environment: below(5) === 0,
      guard: (s: Untyped) => s[own] === from && (!asks || asks(s)),
      effect,
    };
  };
  const never = () => {
    const holds = both();
    return (s: Untyped) => !holds(s);
  };
  const ofStep = () => {
    const [holds, name, step] = [question(), pick(...NAMES), `a${below(6)}`];
    return pick<(b: Untyped, a: Untyped, taken: Untyped) => boolean>(
      (b, a) => a[name] === b[name] || holds(b),
      (b, _, taken) => taken.name !== step || holds(b),
      (b, a) => holds(b) || holds(a),
    );
  };
  const refined = () => {
    const [high, low, from] = [pick(...NAMES), pick(...NAMES), below(5)];
    return refinement(instance(pair, { from, to: from + pick(1, 3) }), (s: Untyped) => ({
      n: 3 * s[high] + s[low],
    }));
  };
  const sometimes = (oneIn: number, name: string, make: () => unknown) =>
    below(oneIn) === 0 ? { [name]: make() } : {};
  const declared: Untyped = {
    name: "loose",
    state: {
      ...Object.fromEntries(NAMES.map((name) => [name, V])),
      set: setOf(V),
      list: listOf(V, { atMost: 2 }),
    },
    init: { ...Object.fromEntries(NAMES.map((name) => [name, 0])), set: [], list: [] },
    actions: Object.fromEntries(
      Array.from({ length: 5 + below(4) }, (_, i) => [`a${i}`, action(i)]),
    ),
    invariants: sometimes(2, "safe", never),
    witnesses: sometimes(2, "seen", both),
    steps: sometimes(4, "steady", ofStep),
    refines: sometimes(6, "paired", refined),
    terminal: never(),
  };
  const bounds = {
    within: sometimes(5, "inside", never),
    allow: sometimes(6, "allowed", ofStep),
    ...sometimes(3, "deadlockAllowed", () => "it ends"),
  };
  return instance(
    (() => spec(declared)) as Untyped,
    {} as never,
    bounds as Untyped,
  ) as Instance<AnySpec>;
};
