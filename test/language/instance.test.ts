// Tests the functions that declare instances and mutants, without running the checker. An instance
// is a spec with fixed constants. A mutant is an instance with a deliberate bug, and names the
// property that it `breaks`.
import { describe, expect, test } from "vitest";
import {
  ids,
  implies,
  instance,
  instancesOf,
  listOf,
  mapOf,
  mutant,
  oneOf,
  record,
  restarts,
  SpecError,
  sentMessages,
  setOf,
  spec,
  when,
} from "../../specs/language/index.ts";

interface Constants {
  readonly nodes: number;
  readonly crashes?: boolean;
  readonly sizes?: readonly number[];
}

const relay = ({ nodes, crashes = false }: Constants) => {
  const Node = ids("node", nodes);
  const messages = sentMessages({ Told: { node: Node } });
  const node = mapOf(
    Node,
    record({ mood: oneOf("calm", "eager"), heard: setOf(Node), log: listOf(Node, { atMost: 2 }) }),
  );
  return spec({
    name: "relay",
    state: { node, messages },
    init: { node: { mood: "calm", heard: [], log: [] }, messages: [] },
    actions: {
      tell: {
        params: { from: Node },
        guard: {
          calm: (s, { from }) => s.node[from].mood === "calm",
          first: (s) => s.messages.size === 0,
        },
        effect: (s, { from }) => {
          s.messages.add({ type: "Told", node: from });
        },
      },
      rest: { guard: () => false, effect: () => {} },
      restart: { ...restarts(node, { heard: [], log: [] }), when: crashes },
    },
    invariants: { few: (s) => s.messages.size < 2 },
    steps: { grows: (before, after) => before.messages.size <= after.messages.size },
    witnesses: { told: (s) => s.messages.size > 0 },
  });
};

describe("an instance is named by its constants", () => {
  const cases: [constants: Constants, name: string][] = [
    [{ nodes: 3 }, "3"],
    [{ nodes: 3, crashes: false }, "3"],
    [{ nodes: 3, crashes: true }, "3-crashes"],
    [{ nodes: 3, sizes: [1, 2] }, "3-1+2"],
  ];
  test.each(cases)("%o", (constants, name) => {
    expect(instance(relay, constants)).toMatchObject({
      kind: "instance",
      name,
      target: `relay/${name}`,
      constants,
    });
  });

  test("unless it has a name of its own", () => {
    expect(instance(relay, { nodes: 3 }, { name: "small" }).target).toBe("relay/small");
    expect(instance(() => relay({ nodes: 1 }), {}).target).toBe("relay/only");
  });
});

test("an instance has a module address only if it comes from instancesOf", () => {
  expect(instancesOf(import.meta.url)(relay, { nodes: 1 }).address).toEqual({
    module: import.meta.url,
  });
  expect(instance(relay, { nodes: 1 })).not.toHaveProperty("address");
});

test("a spec lists the names of its properties", () => {
  expect(relay({ nodes: 1 }).properties).toEqual(["few", "grows", "told"]);
});

test("when and implies return predicates that expose their parts", () => {
  const holds = (n: number) => n > 0;
  expect({ ...when(false, holds) }).toMatchObject({ when: false });
  expect(when(true, holds)(1)).toBe(true);
  expect({ ...when(false, implies(holds, holds)) }).toMatchObject({
    when: false,
    premise: holds,
    conclusion: holds,
  });
  expect([0, 1].map(implies(holds, (n) => n > 1))).toEqual([true, false]);
});

const base = instance(
  relay,
  { nodes: 2, crashes: true },
  { name: "two", outOfReach: ["told"], expect: { states: 3 } },
);

describe("mutant", () => {
  test("replaces one condition of a guard, and keeps the rest", () => {
    const { spec } = mutant(base, "speaks again", {
      actions: { tell: { guard: { first: () => true } } },
      breaks: "few",
    });
    const { guard, effect } = spec.actions.tell;
    const original = base.spec.actions.tell;
    expect(Object.keys(guard as object)).toEqual(["calm", "first"]);
    expect(guard).toMatchObject({ calm: (original.guard as { calm: unknown }).calm });
    expect((guard as unknown as { first(): boolean }).first()).toBe(true);
    expect(effect).toBe(original.effect);
    expect(spec.actions.rest).toBe(base.spec.actions.rest);
  });

  test("replaces named conditions with a function, and a function with named conditions", () => {
    const { spec } = mutant(base, "guards", {
      actions: { tell: { guard: () => true }, rest: { guard: { tired: () => true } } },
      breaks: "few",
    });
    expect(spec.actions.tell.guard).toBeTypeOf("function");
    expect(Object.keys(spec.actions.rest.guard as object)).toEqual(["tired"]);
  });

  test("keeps the base's target and options, but drops its expected counts", () => {
    const broken = mutant(base, "idle", { breaks: "told", also: ["deadlock"], after: 2 });
    expect(broken).toMatchObject({
      target: "relay/two",
      mutant: "idle",
      breaks: "told",
      also: ["deadlock"],
      after: 2,
      base,
    });
    expect(broken.options).toEqual({ name: "two", outOfReach: ["told"] });
    expect(mutant(base, "idle", { breaks: "told" })).not.toHaveProperty("after");
  });

  test("can replace the initial states", () => {
    const init = { node: { mood: "eager", heard: [], log: [] }, messages: [] } as const;
    expect(mutant(base, "eager", { init, breaks: "told" }).options.init).toBe(init);
  });

  test("links a replacement network to the original", () => {
    const { spec } = mutant(base, "narrow", {
      networks: {
        messages: sentMessages({ Told: { node: base.spec.state.node.keys } }, { atMost: 1 }),
      },
      breaks: "few",
    });
    expect(spec.state.messages).toMatchObject({ atMost: 1, standsFor: base.spec.state.messages });
  });

  test("can replace a fault action", () => {
    const forgetful = restarts(base.spec.state.node, { log: [] });
    const { spec } = mutant(base, "remembers", { actions: { restart: forgetful }, breaks: "few" });
    expect(spec.actions.restart.effect).toBe(forgetful.effect);
  });

  const invalidMutations: [mistake: string, mutation: object, message: string][] = [
    [
      "an unknown action",
      { actions: { tel: {} } },
      'mutant "odd": unknown action "tel"; expected tell, rest, restart',
    ],
    [
      "an unknown condition",
      { actions: { tell: { guard: { frist: () => true } } } },
      'unknown condition "frist" of tell; expected calm, first',
    ],
    [
      "a misspelt member",
      { brakes: "few" },
      'mutant "odd": unknown member "brakes"; did you mean breaks? The members are',
    ],
    [
      "a misspelt member of an action",
      { actions: { tell: { gaurd: () => true } } },
      'mutant "odd": tell: unknown member "gaurd"; did you mean guard?',
    ],
    [
      "a variable that is not a network",
      { networks: { node: sentMessages({}) } },
      '"node" is not a network of the spec; expected messages',
    ],
  ];
  test.each(invalidMutations)("rejects %s, and lists the valid names", (_, mutation, message) => {
    const create = () => mutant(base, "odd", { ...mutation, breaks: "few" });
    expect(create).toThrow(SpecError);
    expect(create).toThrow(message);
  });
});

test("restarts resets the named fields in place, and leaves the others", () => {
  const { node } = base.spec.state;
  const heard = new Set([1]) as Set<number> & { assign(values: Iterable<number>): void };
  heard.assign = (values) => {
    heard.clear();
    for (const value of values) heard.add(value);
  };
  const draft = [{ mood: "eager", heard, log: [1, 0] }];
  const [process] = node.keys.values;
  restarts(node, { heard: [], log: [process] }).effect(draft, { process });
  expect(draft).toEqual([{ mood: "eager", heard, log: [0] }]);
  expect([...heard]).toEqual([]);
});

test("constants that contain objects give short, distinct names that need no quoting", () => {
  const lamp = (_: {
    readonly rooms: readonly { readonly name: string; readonly at?: number }[];
  }) => relay({ nodes: 1 });
  const names = [
    [{ name: "kitchen" }],
    [{ name: "kitchen" }, { name: "living room" }],
    [{ name: "kitchen+living-room" }],
    [{ name: "kitchen", at: 1 }],
    [{ name: "x".repeat(100) }],
  ].map((rooms) => instance(lamp, { rooms }).name);
  expect(new Set(names).size).toBe(names.length);
  expect(names[1]).toMatch(/^kitchen\+living-room-[0-9a-z]{6}$/);
  for (const name of names) expect(name).toMatch(/^[\w.+-]{1,50}$/);
});
