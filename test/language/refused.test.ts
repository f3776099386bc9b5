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

// biome-ignore lint/suspicious/noExplicitAny: what the types refuse is given here as JavaScript would give it.
type Loose = any;

describe("what a word would not do is refused where it is written", () => {
  const Node = ids("node", 2);
  const node = mapOf(Node, record({ up: boolean }));
  const net = unordered({ between: Node, messages: { Ping: {} }, atMost: 2 });
  const isUp = (n: Loose) => n.up;

  test.each<[string, () => unknown, string]>([
    [
      "a set's limit",
      () => setOf(Node, { most: 1 } as Loose),
      'setOf(node): unknown member "most"; did you mean atMost?',
    ],
    [
      "a list's limit",
      () => listOf(Node, { atmost: 1 } as Loose),
      'listOf(node): unknown member "atmost"; did you mean atMost?',
    ],
    [
      "of what was sent",
      () => sentMessages({ A: {} }, { most: 1 } as Loose),
      'sentMessages: unknown member "most"',
    ],
    [
      "of a network",
      () => unordered({ between: Node, messages: {}, atMost: 1, whenfull: "error" } as Loose),
      'unordered: unknown member "whenfull"; did you mean whenFull? The members are between, messages, atMost, whenFull.',
    ],
    [
      "of queues",
      () => ordered({ amid: Node, messages: {}, atMost: 1 } as Loose),
      'ordered: unknown member "amid"',
    ],
    [
      "a message of nothing",
      () => unordered({ between: Node, messages: { A: null }, atMost: 1 } as Loose),
      "message A: expected its fields, or {} if it has none: { A: {} }",
    ],
    ["numbers as words", () => oneOf(...([1, 2] as Loose)), 'oneOf takes strings: oneOf("a", "b")'],
    ["words in a list", () => oneOf(["a", "b"] as Loose), "oneOf takes strings"],
    [
      "numbers that run into each other",
      () => range(2 ** 53, 2 ** 53 + 3),
      "expected two integers",
    ],
    [
      "a set or none",
      () => optional(setOf(boolean) as Loose),
      "expected a type of immutable values, got set",
    ],
    [
      "nothing or none",
      () => optional(undefined as Loose),
      "optional(undefined): expected a type of immutable values, got undefined",
    ],
    [
      "a copy that is never made",
      () => duplicates(net, { copies: 0 }),
      "duplicates: expected copies to be a whole number of at least 1, got 0",
    ],
    [
      "copies of no number",
      () => duplicates(net, { copy: 2 } as Loose),
      "duplicates: expected copies to be a whole number of at least 1, got undefined",
    ],
    [
      "a crash of a misspelt field",
      () => crashes(node, isUp, { upp: false } as Loose),
      'crashes: unknown field "upp" of a process; did you mean up? The only field is up.',
    ],
    [
      "a crash of whom",
      () => crashes(node, undefined as Loose, { up: false }),
      "crashes: expected a function that tells whether a process is running",
    ],
    [
      "a restart to nothing",
      () => restarts(node, false as Loose),
      "restarts: expected the fields that a crash changes",
    ],
  ])("%s", (_name, make, message) => {
    expect(make).toThrow(message);
  });
});

describe("what a mutant could not keep is refused where it is written", () => {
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
    ["no name", undefined, { breaks }, "a mutant needs a one-line name"],
    ["two lines", "one\ntwo", { breaks }, "a mutant needs a one-line name"],
    ["nothing", "odd", undefined, 'mutant "odd": name the property that it breaks'],
    ["no property", "odd", { actions: {} }, 'mutant "odd": name the property that it breaks'],
    [
      "a number in words",
      "odd",
      { breaks, after: "6" },
      'mutant "odd": expected after to be a number of actions, got "6"',
    ],
    [
      "one in place of several",
      "odd",
      { breaks, also: "low" },
      'mutant "odd": expected also to be a list of properties',
    ],
    [
      "an action by a name that objects have",
      "odd",
      { breaks, actions: { toString: { effect: () => undefined } } },
      'mutant "odd": unknown action "toString"; expected up',
    ],
    [
      "a condition by such a name",
      "odd",
      { breaks, actions: { up: { guard: { toString: () => true } } } },
      'mutant "odd": unknown condition "toString" of up; expected room',
    ],
    [
      "a change of nothing",
      "odd",
      { breaks, actions: { up: null } },
      'mutant "odd": the change of up is empty',
    ],
  ])("%s", (_name, name, mutation, message) => {
    expect(() => mutant(base, name, mutation)).toThrow(message);
  });
});
