// Specs that single out ids in few states, of many: the verdict is never "verified" where one of the states breaks a promise.
import fc from "fast-check";
import { expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { resultText } from "../../../../checker/report/result-text.ts";
import {
  type AnySpec,
  type Instance,
  ids,
  instance,
  mapOf,
  optional,
  range,
  spec,
  unordered,
} from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";

/** Three counters go up; one of the states in which each has another value is forbidden, for one order of the ids. */
const counters = (top: number, forbidden: readonly number[]) =>
  instance(() => {
    const Node = ids("node", forbidden.length);
    return spec({
      name: "order",
      state: { n: mapOf(Node, range(0, top)) },
      init: { n: 0 },
      actions: {
        up: {
          params: { n: Node },
          guard: (s, { n }) => s.n[n] < top,
          effect: (s, { n }) => void s.n[n]++,
        },
      },
      invariants: { fine: (s) => !Node.values.every((n, i) => s.n[n] === forbidden[i]) },
      terminal: () => true,
      symmetric: [Node],
    }) as AnySpec;
  }, {});

test.each(["compiled", "reference"] as const)(
  "one state of hundreds is told apart from its like: %s",
  async (engine) => {
    const result = await check(counters(6, [5, 2, 3]), { symmetry: true, engine });
    expect(result).toMatchObject({
      verdict: "error",
      message: expect.stringContaining("order: fine is not symmetric"),
    });
    expect(await check(counters(6, [5, 2, 3]))).toMatchObject({ verdict: "violated" });
    expect(await check(counters(6, [5, 5, 5]), { symmetry: true, engine })).toMatchObject({
      verdict: "violated",
    });
    expect(await check(counters(6, [7, 7, 7]), { symmetry: true, engine })).toMatchObject({
      verdict: "verified",
      states: 84,
    });
  },
);

const KINDS = [
  "guard",
  "effect",
  "message",
  "invariant",
  "step",
  "within",
  "allow",
  "witness",
  "terminal",
] as const;

interface Plan {
  readonly kind: (typeof KINDS)[number];
  /** The counts and the leader that are told apart. */
  readonly counts: readonly number[];
  readonly leader: number;
}

/** Whoever leads is counted for, and told of by messages; with these counts and this leader something is otherwise. */
const biased = ({ kind, counts, leader }: Plan): Instance<AnySpec> => {
  const Node = ids("node", 3);
  const TOP = 3;
  // biome-ignore lint/suspicious/noExplicitAny: specs made from data have no static types.
  const isOdd = (s: any, what: Plan["kind"]): boolean =>
    what === kind &&
    s.leader === Node.values[leader] &&
    Node.values.every((n, i) => s.count[n] === counts[i]);
  const network = unordered({ between: Node, messages: { Hail: {} }, atMost: 1 });
  const one = spec({
    name: "biased",
    symmetric: [Node],
    state: {
      count: mapOf(Node, range(0, TOP)),
      leader: optional(Node),
      isDone: range(0, 2),
      network,
    },
    init: { count: 0, leader: null, isDone: 0, network: [] },
    actions: {
      tick: {
        params: { n: Node },
        guard: (s, { n }) => s.count[n] < TOP,
        effect: (s, { n }) => void s.count[n]++,
      },
      lead: {
        params: { n: Node },
        guard: (s) => s.leader === null && Node.some((n) => s.count[n] === TOP),
        effect: (s, { n }) => {
          s.leader = n;
        },
      },
      hail: {
        params: { n: Node },
        guard: (s, { n }) =>
          s.leader !== null && s.leader !== n && s.network.size === 0 && s.isDone === 0,
        effect: (s, { n }) => {
          const to = isOdd(s, "message") ? n : s.leader!;
          s.network.send({ type: "Hail", from: n, to });
        },
      },
      end: {
        guard: (s) => s.leader !== null && s.isDone === 0 && !isOdd(s, "guard"),
        effect: (s) => {
          s.isDone = isOdd(s, "effect") ? 2 : 1;
        },
      },
    },
    invariants: { invariant: (s) => !isOdd(s, "invariant") },
    steps: { step: (before, after) => before.isDone === after.isDone || !isOdd(after, "step") },
    witnesses: { witness: (s) => (kind === "witness" ? isOdd(s, "witness") : s.isDone > 0) },
    terminal: (s) => !isOdd(s, "terminal"),
  });
  const bounds = {
    // biome-ignore lint/suspicious/noExplicitAny: as above.
    within: (s: any) => !isOdd(s, "within"),
    // biome-ignore lint/suspicious/noExplicitAny: as above.
    allow: (before: any, after: any) => before.isDone === after.isDone || !isOdd(after, "allow"),
  };
  return instance((() => one) as () => AnySpec, {}, bounds as object);
};

const plans: fc.Arbitrary<Plan> = fc.record({
  kind: fc.constantFrom(...KINDS),
  counts: fc.tuple(fc.constant(3), fc.nat({ max: 3 }), fc.nat({ max: 3 })),
  leader: fc.nat({ max: 2 }),
});

test("whatever is told apart, and where, is named", async () => {
  await fc.assert(
    fc.asyncProperty(plans, async (plan) => {
      const result = await check(biased(plan), { symmetry: true });
      // Whether a state is terminal matters only where nothing more can be done: elsewhere it may be told apart, and need not be noticed.
      const matters = plan.kind !== "terminal" || plan.counts.every((count) => count === 3);
      if (!matters && result.verdict !== "error")
        expect(result.verdict).toBe((await check(biased(plan))).verdict);
      else
        expect(result).toMatchObject({
          verdict: "error",
          message: expect.stringContaining("is not symmetric"),
        });
    }),
    { numRuns: isLarge ? 90 : 9 },
  );
});

/** An action that looks at its network after it has sent: it is run anew each time. */
const looking = instance(() => {
  const Node = ids("node", 3);
  const network = unordered({ between: Node, messages: { Hail: {} }, atMost: 1 });
  return spec({
    name: "looking",
    state: { network, seen: range(0, 1) },
    init: { network: [], seen: 0 },
    actions: {
      send: {
        params: { from: Node, to: Node },
        guard: (s) => s.network.size === 0,
        effect: (s, { from, to }) => {
          s.network.send({ type: "Hail", from, to });
          s.seen = s.network.size === 1 ? 1 : 0;
        },
      },
    },
    terminal: () => true,
    symmetric: [Node],
  }) as AnySpec;
}, {});

test("an action that was seen to treat ids alike on samples only is named beside the verdict", async () => {
  const result = await check(looking, { symmetry: true });
  expect(result).toMatchObject({
    verdict: "verified",
    states: 3,
    symmetric: { ids: ["node"], sampled: ["send"] },
  });
  expect(resultText(result)).toMatch(
    /sampled +send: symmetry in node was tested on samples, not proved/,
  );
  expect(resultText(result)).toContain("symmetry=node sampled=send");
});
