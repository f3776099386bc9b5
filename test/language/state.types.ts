// Type tests: how properties, effects, `init` and guards see variables, elements and messages.
import {
  boolean,
  type Domain,
  type GuardState,
  ghost,
  type Id,
  type Initial,
  ids,
  listOf,
  mapOf,
  oneOf,
  optional,
  orderedIds,
  type Read,
  range,
  record,
  type SetDraft,
  sentMessages,
  setOf,
  subsets,
  tuple,
  unordered,
  variants,
  type Write,
  type WriteSet,
} from "../../specs/language/index.ts";
import type { SetView } from "../../specs/language/types/set-types.ts";
import { assertType, type Equal, expectType } from "./type-assertions.ts";

const Node = ids("node", 3);
const Term = range(0, 3);
const Role = oneOf("follower", "leader");
type Node = Id<"node">;

// A domain passes the type of its values to the predicates of its quantifiers.
assertType<Equal<typeof Node, Domain<Node>>>();
assertType<Equal<typeof Term, Domain<number>>>();
assertType<Equal<typeof Role, Domain<"follower" | "leader">>>();
expectType<Domain<Node | null>>()(optional(Node));
expectType<Domain<readonly Node[]>>()(subsets(Node));
Node.every((node) => expectType<Node>()(node) === node);
expectType<Node[]>()(Node.filter(() => true));
expectType<number>()(Role.count((role) => expectType<"follower" | "leader">()(role) === "leader"));
for (const node of Node) expectType<Node>()(node);

// Ids with different names have different types, and only ordered ids have `precedes`.
const Ring = orderedIds("position", 4);
assertType<Equal<Id<"node"> extends Id<"position"> ? true : false, false>>();
expectType<boolean>()(Ring.precedes(Ring.values[0], Ring.values[1]));
assertType<Equal<"precedes" extends keyof typeof Node ? true : false, false>>();

// Elements: records, tuples and lists nest in lists, sets and messages, and are immutable there.
const entry = record({ term: Term, value: optional(Node) });
const command = variants({ Put: { key: Node, value: Term }, Get: { key: Node } });
type Entry = { readonly term: number; readonly value: Node | null };
type Command =
  | { readonly type: "Put"; readonly key: Node; readonly value: number }
  | { readonly type: "Get"; readonly key: Node };

const state = {
  role: Role,
  log: listOf(entry, { atMost: 3 }),
  logs: mapOf(Node, listOf(entry, { atMost: 3 })),
  pending: setOf(tuple(Node, Term)),
  commands: listOf(command, { atMost: 2 }),
  paths: setOf(listOf(Node, { atMost: 2 }), { atMost: 4 }),
  term: mapOf(Node, Term),
  matrix: mapOf(Node, mapOf(Node, Term)),
  node: mapOf(
    Node,
    record({ role: Role, votes: setOf(Node), log: listOf(entry, { atMost: 3 }), past: ghost({ led: boolean }) }),
  ),
  history: ghost({ elected: mapOf(Term, optional(Node)), leaders: setOf(Node) }),
};
type R = Read<typeof state>;
type W = Write<typeof state>;
type I = Initial<typeof state>;
type S = GuardState<typeof state>;

assertType<Equal<R["role"], "follower" | "leader">>();
assertType<Equal<R["log"], readonly Entry[]>>();
assertType<Equal<R["pending"], SetView<readonly [Node, number]>>>();
assertType<Equal<R["commands"], readonly Command[]>>();
assertType<Equal<R["paths"], SetView<readonly Node[]>>>();
assertType<Equal<R["term"], { readonly [k in Node]: number }>>();
assertType<Equal<R["matrix"][Node][Node], number>>();
assertType<Equal<R["node"][Node]["past"]["led"], boolean>>();

// Effects write: sets and networks are edited in place, and all else may be assigned.
assertType<Entry[] extends W["log"] ? true : false>();
assertType<Equal<W["logs"][Node], W["log"]>>();
assertType<Equal<W["commands"], Command[]>>();
assertType<Equal<W["pending"], SetDraft<readonly [Node, number]>>>();
assertType<Equal<Parameters<W["node"][Node]["votes"]["assign"]>[0], Iterable<Node>>>();
type Writable<T, K extends keyof T> = Equal<{ [P in K]: T[P] }, { -readonly [P in K]: T[P] }>;
assertType<Equal<Writable<W, "role" | "log" | "term" | "logs">, true>>();
assertType<Equal<Writable<W, "pending">, false>>();
assertType<Equal<Writable<W, "node">, true>>();
assertType<Equal<Writable<W, "matrix">, true>>();
assertType<Equal<Writable<W["node"], Node>, true>>();
assertType<Equal<Writable<W["matrix"], Node>, true>>();
assertType<Equal<Writable<W["matrix"][Node], Node>, true>>();
assertType<Equal<Writable<W["node"][Node], "role" | "log">, true>>();
assertType<Equal<Writable<W["node"][Node], "votes">, false>>();
assertType<Equal<Writable<W["node"][Node], "past">, true>>();
assertType<Equal<Writable<R, "role">, false>>();

// `init` gives a map one value for all keys, or a function of the key.
assertType<Equal<I["term"], number | ((key: Node) => number)>>();
assertType<Equal<I["pending"], Iterable<readonly [Node, number]>>>();
assertType<Equal<I["log"], readonly Entry[]>>();
assertType<Equal<I["history"]["leaders"], Iterable<Node>>>();

// Guards see everything except ghost variables, at any depth.
assertType<Equal<keyof S, Exclude<keyof typeof state, "history">>>();
assertType<Equal<keyof S["node"][Node], "role" | "votes" | "log">>();
assertType<Equal<S["log"], readonly Entry[]>>();

// Messages have their declared fields, queries narrow by type, and the network adds `from` and
// `to`.
const sent = sentMessages({ Vote: { node: Node, granted: boolean }, Log: { entries: listOf(entry, { atMost: 2 }) }, Stop: {} });
const wire = unordered({ between: Node, messages: { Ask: { term: Term }, Answer: { granted: boolean } }, atMost: 2 });
type Sent = Read<{ sent: typeof sent }>["sent"];
type Wire = Write<{ wire: typeof wire }>["wire"];
type Ask = { readonly type: "Ask"; readonly from: Node; readonly to: Node; readonly term: number };
type Answer = { readonly type: "Answer"; readonly from: Node; readonly to: Node; readonly granted: boolean };

export const messages = (s: Sent, w: Wire) => {
  expectType<readonly { readonly type: "Vote"; readonly node: Node; readonly granted: boolean }[]>()(
    s.where({ type: "Vote", granted: true }),
  );
  expectType<readonly { readonly type: "Log"; readonly entries: readonly Entry[] }[]>()(s.where({ type: "Log" }));
  expectType<boolean>()(s.has({ type: "Stop" }));
  // @ts-expect-error: a misspelt type is never there
  s.has({ type: "Stpo" });
  // @ts-expect-error: without all its fields a message is never there
  s.has({ type: "Vote", granted: true });
  expectType<readonly Ask[]>()(w.where({ type: "Ask", term: 1 }));
  for (const m of w) {
    expectType<Ask | Answer>()(m);
    expectType<number>()(w.copies(m));
    if (m.type === "Ask") w.reply(m, { type: "Answer", granted: m.term > 0 });
  }
};

// From the library of ES2025 on, a `Set` has methods such as these. It must still fit a local.
interface NewerSet<V> extends Set<V> {
  union<U>(other: { size: number; has(value: U): boolean; keys(): Iterator<U> }): Set<V | U>;
  isSubsetOf(other: { size: number; has(value: unknown): boolean; keys(): Iterator<unknown> }): boolean;
}
assertType<NewerSet<Node> extends WriteSet<Node> ? true : false>();
