import { describe, expect, test } from "vitest";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import {
  boolean,
  ghost,
  listOf,
  mapOf,
  oneOf,
  record,
  sentMessages,
  setOf,
  unordered,
} from "../../../../specs/language/index.ts";
import { modelled, P } from "./sample.ts";

describe("types that would lose what they hold, or that no state has room for", () => {
  const held = (type: Untyped, init: Untyped = 0) => ({ state: { x: type }, init: { x: init } });

  test.each<[string, Untyped, Untyped, string]>([
    [
      "a variable of a name of JavaScript's own",
      { state: { constructor: P } as Untyped, init: { constructor: 0 } },
      {},
      'sample.state: "constructor" is reserved by JavaScript. Choose another name.',
    ],
    [
      "a field of such a name",
      held(record({ ["__proto__"]: P, up: boolean }), {}),
      {},
      'sample.state.x: "__proto__" is reserved by JavaScript.',
    ],
    [
      "a message's field of such a name",
      held(sentMessages({ A: { constructor: P } }), []),
      {},
      'sample.state.x: a field of A: "constructor" is reserved by JavaScript.',
    ],
    [
      "a key of such a name",
      held(mapOf(oneOf("up", "__proto__"), boolean), true),
      {},
      'sample.state.x: a key: "__proto__" is reserved by JavaScript.',
    ],
    [
      "a list of more than a state has room for",
      held(listOf(P, { atMost: 1e9 }), []),
      {},
      "sample.state.x: atMost of a list: expected at most 65536, because every state reserves space for that many, got 1000000000.",
    ],
    [
      "a ghost in a list",
      held(listOf(ghost({ seen: boolean }) as Untyped, { atMost: 1 }), []),
      {},
      "sample.state.x: an element is a ghost. It is edited in place, so a list, a set or a message cannot hold it. Use a list or subsets.",
    ],
    [
      "a set of nothing",
      held(setOf(undefined as Untyped), []),
      {},
      "sample.state.x: a member: expected a type. Declare it with oneOf, boolean, range, ids, record, mapOf, setOf, listOf or a network.",
    ],
    [
      "keys that are nothing",
      held(mapOf(undefined as Untyped, boolean), true),
      {},
      "sample.state.x: expected ids, strings or numbers as the keys of the map.",
    ],
    [
      "a network between nobody",
      held(unordered({ messages: { A: {} }, atMost: 1 } as Untyped), []),
      {},
      'sample.state.x: between: expected a domain of processes, for example ids("node", 3).',
    ],
    [
      "a network that does something else when full",
      held(
        unordered({ between: P, messages: { A: {} }, atMost: 1, whenFull: "lose" } as Untyped),
        [],
      ),
      {},
      'sample.state.x: whenFull: expected "error" or "loseNewest", got lose.',
    ],
  ])("%s", (_name, parts, options, message) => {
    expect(() => modelled(parts, options)).toThrow(message);
  });
});

test("all other names that objects have of their own can be used", () => {
  const names = ["toString", "valueOf", "hasOwnProperty", "length", "name", "then", "toJSON", "0"];
  const given = <T>(value: T) => Object.fromEntries(names.map((name) => [name, value]));
  const state = {
    ...given(boolean),
    r: record(given(boolean)),
    net: sentMessages({ ...given({}), A: given(boolean) }),
  };
  expect(
    modelled({ state, init: { ...given(false), r: given(true), net: [] } }).variables,
  ).toHaveLength(names.length + 3);
});
