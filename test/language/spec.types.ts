// Type tests: the types that `spec` infers from a literal with every optional member and every kind
// of action.
import {
  type Args,
  boolean,
  crashes,
  duplicates,
  eventually,
  eventuallyAlways,
  forEach,
  type GuardState,
  ghost,
  type Id,
  ids,
  implies,
  infinitelyOften,
  instance,
  leadsTo,
  listOf,
  loses,
  mapOf,
  oneOf,
  type Read,
  range,
  record,
  refinement,
  restarts,
  type Spec,
  type Step,
  sentMessages,
  setOf,
  spec,
  tuple,
  unordered,
  when,
} from "../../specs/language/index.ts";
import { assertType, type Equal, expectType } from "./type-assertions.ts";

type Rm = Id<"rm">;
const RM = ids("rm", 2);
const [someone] = RM.values;
const Index = range(0, 2);
const Level = oneOf("low", "high");

const upper = () =>
  spec({
    name: "upper",
    state: { rm: mapOf(RM, record({ state: oneOf("working", "done") })) },
    init: { rm: { state: "working" } },
    actions: { finish: { params: { rm: RM }, effect: (s, { rm }) => void (s.rm[rm].state = "done") } },
  });

const wire = unordered({ between: RM, messages: { Ask: { n: Index }, Answer: { granted: boolean } }, atMost: 3 });
const posted = sentMessages({ Posted: { rm: RM, level: Level }, Closed: {} });
const process = mapOf(RM, record({ up: boolean, level: Level, known: setOf(RM), past: ghost({ asked: boolean }) }));

export const everything = (constants: { answers: boolean; crashes: boolean }) =>
  spec({
    name: "everything",
    state: { process, wire, posted, history: ghost({ heard: setOf(RM) }) },
    init: {
      params: { first: RM, level: Level },
      state: ({ first, level }) => {
        expectType<Rm>()(first);
        expectType<"low" | "high">()(level);
        return {
          process: (rm) => ({ up: true, level: rm === first ? level : "low", known: [first], past: { asked: false } }),
          wire: [],
          posted: [],
          history: { heard: [first] },
        };
      },
    },
    actions: {
      withoutParameters: {
        effect: (s, args) => {
          expectType<Args<unknown>>()(args);
          expectType<number>()(s.wire.size);
        },
      },
      ask: {
        params: {
          from: RM,
          to: RM,
          n: {
            of: Index,
            from: (s, { from, to }) => {
              expectType<Rm>()(from);
              expectType<"low" | "high">()(s.process[to].level);
              return Index.filter((n) => n < s.process[from].known.size);
            },
          },
        },
        by: "from",
        guard: {
          low: (s, { from }) => s.process[from].level === "low",
          other: (_, { from, to, n }) => {
            expectType<number>()(n);
            return from !== to;
          },
        },
        effect: (s, { from, to, n }) => {
          s.wire.send({ type: "Ask", from, to, n });
          s.process[from].past.asked = true;
          s.history.heard.add(to);
        },
      },
      answer: {
        when: constants.answers,
        params: { m: wire.any("Ask") },
        by: ({ m }) => m.to,
        guard: (s, { m }) => {
          expectType<number>()(m.n);
          return s.posted.where({ type: "Posted", rm: m.to }).every(({ level }) => level === "low");
        },
        effect: (s, { m }) => {
          s.wire.reply(m, { type: "Answer", granted: true });
        },
      },
      receive: {
        params: { m: wire.any() },
        effect: (s, { m }) => {
          expectType<"Ask" | "Answer">()(m.type);
          s.wire.consume(m);
        },
      },
      climb: {
        environment: true,
        params: { rm: RM, level: Level },
        effect: (s, { rm, level }) => {
          s.process[rm].level = level;
        },
      },
      lose: loses(wire),
      duplicate: duplicates(wire, { copies: 2 }),
      crash: crashes(process, ({ up }) => expectType<boolean>()(up), { up: false, known: [] }),
      restart: { ...restarts(process, { level: "low", known: [] }), when: constants.crashes },
    },
    invariants: {
      plain: (s) => RM.every((rm) => !s.process[rm].past.asked || s.history.heard.size > 0),
      implied: implies(
        (s) => expectType<boolean>()(s.process[someone].past.asked) && s.wire.size > 0,
        (s) => s.history.heard.size > 0,
      ),
      optional: when(constants.answers, (s) => s.wire.where({ type: "Answer", granted: false }).length === 0),
    },
    steps: {
      named: (before, after, action) => {
        if (action.name === "ask") expectType<Rm>()(action.args.from);
        if (action.name === "climb") expectType<"low" | "high">()(action.args.level);
        if (action.name === "withoutParameters") expectType<Args<unknown>>()(action.args);
        if (action.name === "lose") expectType<"Ask" | "Answer">()(action.args.message.type);
        if (action.name === "crash" || action.name === "restart") expectType<Rm>()(action.args.process);
        return before.wire.size <= after.wire.size || action.name !== "ask";
      },
      taken: (_before, after, { name, args }) => name !== "ask" || after.process[args.from].past.asked,
      optionalStep: when(constants.crashes, (before, after, action) => {
        expectType<keyof Actions>()(action.name);
        return before.wire.size === after.wire.size;
      }),
    },
    witnesses: { asked: (s) => s.wire.size > 0, optionalWitness: when(constants.crashes, (s) => !s.process[someone].up) },
    fairness: { ask: { weak: ["from"], where: ({ n }) => expectType<number>()(n) > 0 }, answer: "strong" },
    fairTogether: [{ weak: ["crash", "restart"], each: ["process"], where: ({ name }) => name !== "ask" }],
    liveness: {
      heard: eventually((s) => s.history.heard.size === 2),
      answered: leadsTo(
        (s) => s.wire.where({ type: "Ask" }).length > 0,
        (s) => s.wire.where({ type: "Answer" }).length > 0,
      ),
      again: infinitelyOften((s) => s.process[someone].past.asked),
      quiet: eventuallyAlways((s) => s.wire.size === 0),
      each: forEach(RM, (rm) =>
        leadsTo(
          (s) => s.process[expectType<Rm>()(rm)].level === "high",
          (s) => !s.process[rm].up,
        ),
      ),
    },
    refines: {
      upper: refinement(instance(upper, {}), (s) => {
        expectType<boolean>()(s.history.heard.has(someone));
        return { rm: (rm) => ({ state: s.process[rm].level === "low" ? "working" : "done" }) };
      }),
    },
    terminal: (s) => s.wire.size === 0,
  });

type Everything = ReturnType<typeof everything>;
type Actions = Everything extends Spec<infer _S, infer A, infer _P> ? A : never;

assertType<
  Equal<
    keyof Actions,
    "withoutParameters" | "ask" | "answer" | "receive" | "climb" | "lose" | "duplicate" | "crash" | "restart"
  >
>();
assertType<Equal<Args<Actions["ask"]>, { readonly from: Rm; readonly to: Rm; readonly n: number }>>();
assertType<Equal<keyof Args<Actions["withoutParameters"]>, never>>();
assertType<Equal<Args<Actions["crash"]>, { readonly process: Rm }>>();
assertType<
  Equal<
    Everything["properties"][number],
    | ("plain" | "implied" | "optional" | "named" | "taken" | "optionalStep" | "asked" | "optionalWitness")
    | ("heard" | "answered" | "again" | "quiet" | "each" | "upper")
  >
>();
assertType<Equal<keyof GuardState<Everything["state"]>, "process" | "wire" | "posted">>();
assertType<Equal<keyof Read<Everything["state"]>["process"][Rm], "up" | "level" | "known" | "past">>();

// String literals are not widened in functions that are typed before the state is known.
export const literalsInFunctions = spec({
  name: "words",
  state: {
    level: Level,
    each: mapOf(RM, Level),
    process: mapOf(RM, record({ level: Level, seen: setOf(Level) })),
    levels: listOf(Level, { atMost: 2 }),
    pairs: setOf(tuple(Level, RM)),
    posted,
  },
  init: {
    params: { rm: RM },
    state: ({ rm }) => ({
      level: "low",
      each: () => "high",
      process: () => ({ level: "low", seen: ["high"] }),
      levels: ["low", "high"],
      pairs: [["low", rm]],
      posted: [{ type: "Posted", rm, level: "high" }],
    }),
  },
  actions: {
    set: {
      params: { level: { of: Level, from: () => ["low", "high"] } },
      effect: (s, { level }) => {
        expectType<"low" | "high">()(level);
        s.level = level;
        s.levels = ["low"];
        s.pairs.assign([["low", someone]]);
      },
    },
  },
  refines: { upper: refinement(instance(upper, {}), () => ({ rm: () => ({ state: "done" }) })) },
});

// A spec without properties has no property names.
assertType<Equal<ReturnType<typeof upper>["properties"][number], never>>();

// The name of a step determines the type of its arguments.
assertType<Equal<Step<Actions>["name"], keyof Actions>>();
export const run: Step<Actions>[] = [
  { name: "ask", args: { from: someone, to: someone, n: 1 } },
  { name: "withoutParameters", args: {} },
];
