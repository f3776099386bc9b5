import { describe, expect, test } from "vitest";
import {
  boolean,
  crashes,
  duplicates,
  ids,
  instance,
  listOf,
  mapOf,
  mutant,
  oneOf,
  optional,
  ordered,
  range,
  record,
  restarts,
  sentMessages,
  setOf,
  spec,
  unordered,
} from "../../specs/language/index.ts";

// biome-ignore lint/suspicious/noExplicitAny: these calls are ill-typed on purpose.
type Loose = any;

describe("the language's functions reject", () => {
  const Node = ids("node", 2);
  const node = mapOf(Node, record({ up: boolean }));
  const net = unordered({ between: Node, messages: { Ping: {} }, atMost: 2 });
  const isUp = (n: Loose) => n.up;

  test.each<[string, () => unknown, string]>([
    [
      "a misspelled option of setOf",
      () => setOf(Node, { most: 1 } as Loose),
      'setOf(node): unknown member "most"; did you mean atMost?',
    ],
    [
      "a misspelled option of listOf",
      () => listOf(Node, { atmost: 1 } as Loose),
      'listOf(node): unknown member "atmost"; did you mean atMost?',
    ],
    [
      "a misspelled option of sentMessages",
      () => sentMessages({ A: {} }, { most: 1 } as Loose),
      'sentMessages: unknown member "most"',
    ],
    [
      "a misspelled option of unordered",
      () => unordered({ between: Node, messages: {}, atMost: 1, whenfull: "error" } as Loose),
      'unordered: unknown member "whenfull"; did you mean whenFull? The members are between, messages, atMost, whenFull, assumeRoom.',
    ],
    [
      "a misspelled option of ordered",
      () => ordered({ amid: Node, messages: {}, atMost: 1 } as Loose),
      'ordered: unknown member "amid"',
    ],
    [
      "null as the fields of a message",
      () => unordered({ between: Node, messages: { A: null }, atMost: 1 } as Loose),
      "message A: expected its fields, or {} if it has none: { A: {} }",
    ],
    ["numbers in oneOf", () => oneOf(...([1, 2] as Loose)), 'oneOf takes strings: oneOf("a", "b")'],
    ["an array in oneOf", () => oneOf(["a", "b"] as Loose), "oneOf takes strings"],
    ["a range of unsafe integers", () => range(2 ** 53, 2 ** 53 + 3), "expected two integers"],
    [
      "optional(undefined)",
      () => optional(undefined as Loose),
      "optional(undefined): expected a type of immutable values, got undefined",
    ],
    [
      "duplicates with zero copies",
      () => duplicates(net, { copies: 0 }),
      "duplicates: expected copies to be a whole number of at least 1, got 0",
    ],
    [
      "duplicates without copies",
      () => duplicates(net, { copy: 2 } as Loose),
      "duplicates: expected copies to be a whole number of at least 1, got undefined",
    ],
    [
      "a crash of a misspelt field",
      () => crashes(node, isUp, { upp: false } as Loose),
      'crashes: unknown field "upp" of a process; did you mean up? The only field is up.',
    ],
    [
      "crashes without a predicate",
      () => crashes(node, undefined as Loose, { up: false }),
      "crashes: expected a function that tells whether a process is running",
    ],
    [
      "restarts without fields",
      () => restarts(node, false as Loose),
      "restarts: expected the fields that a crash changes",
    ],
  ])("%s", (_name, create, message) => {
    expect(create).toThrow(message);
  });
});

describe("mutant rejects", () => {
  const counting = () =>
    spec({
      name: "counting",
      state: { n: range(0, 3) },
      init: { n: 0 },
      actions: { up: { guard: { room: (s) => s.n < 3 }, effect: (s) => void s.n++ } },
      invariants: { low: (s) => s.n < 4 },
    });
  const base = instance(counting, {});
  const breaks = "low";

  test.each<[string, Loose, Loose, string]>([
    ["a missing name", undefined, { breaks }, "a mutant needs a one-line name"],
    ["a name of two lines", "one\ntwo", { breaks }, "a mutant needs a one-line name"],
    ["a missing mutation", "odd", undefined, 'mutant "odd": name the property that it breaks'],
    [
      "a mutation without breaks",
      "odd",
      { actions: {} },
      'mutant "odd": name the property that it breaks',
    ],
    [
      "a string in place of after",
      "odd",
      { breaks, after: "6" },
      'mutant "odd": expected after to be a number of actions, got "6"',
    ],
    [
      "a string in place of also",
      "odd",
      { breaks, also: "low" },
      'mutant "odd": expected also to be a list of properties',
    ],
    [
      "an unknown action named toString",
      "odd",
      { breaks, actions: { toString: { effect: () => undefined } } },
      'mutant "odd": unknown action "toString"; expected up',
    ],
    [
      "an unknown condition named toString",
      "odd",
      { breaks, actions: { up: { guard: { toString: () => true } } } },
      'mutant "odd": unknown condition "toString" of up; expected room',
    ],
    [
      "null as the change of an action",
      "odd",
      { breaks, actions: { up: null } },
      'mutant "odd": the change of up is empty',
    ],
  ])("%s", (_name, name, mutation, message) => {
    expect(() => mutant(base, name, mutation)).toThrow(message);
  });
});
