// Collections that keep their members in trees must behave exactly like the plain ones.

import { expect, test } from "vitest";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import { createPlainSet } from "../../../../checker/model/state/collections.ts";
import {
  createPlainBag,
  createPlainChannels,
  createPlainSent,
} from "../../../../checker/model/state/networks.ts";
import {
  toPlainCollection,
  toTreeCollection,
} from "../../../../checker/model/state/tree-collections.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import {
  optional,
  ordered,
  range,
  sentMessages,
  setOf,
  tuple,
  unordered,
} from "../../../../specs/language/index.ts";
import { isLarge, seedCount } from "../../../large.ts";

const Node = range(0, 1);
const messages = { Put: { key: range(0, 9), pair: tuple(Node, Node) }, Ack: { key: range(0, 9) } };
const addressed = {
  Put: { from: Node, to: Node, ...messages.Put },
  Ack: { from: Node, to: Node, ...messages.Ack },
};

/** The key is sometimes outside its domain. */
const pickMessage = (tape: Tape): Untyped => {
  const fields = { from: tape.choose(2), to: tape.choose(2), key: tape.choose(11) };
  return tape.choose(2) === 0
    ? { type: "Ack", ...fields }
    : { type: "Put", ...fields, pair: [tape.choose(2), 0] };
};

const KINDS: Record<string, { create: () => Untyped; pick: (tape: Tape) => Untyped }> = {
  set: {
    create: () => createPlainSet(setOf(optional(range(0, 99)), { atMost: 60 }) as Untyped, [5, 3]),
    pick: (tape) => (tape.choose(20) === 0 ? null : tape.choose(103)),
  },
  sentMessages: {
    create: () => createPlainSent(sentMessages(addressed, { atMost: 70 }) as Untyped, []),
    pick: pickMessage,
  },
  unordered: {
    create: () => createPlainBag(unordered({ between: Node, messages, atMost: 90 }) as Untyped, []),
    pick: pickMessage,
  },
  ordered: {
    create: () =>
      createPlainChannels(ordered({ between: Node, messages, atMost: 20 }) as Untyped, []),
    pick: pickMessage,
  },
};

const describeResult = (run: () => unknown): string | undefined => {
  try {
    return JSON.stringify(run());
  } catch (error) {
    return `${(error as Error).constructor.name}: ${(error as Error).message}`;
  }
};

type Operation = (collection: Untyped) => unknown;

const pickWrite = (tape: Tape, value: Untyped, plain: Untyped): Operation => {
  const choice = tape.choose(200);
  if (choice < 150)
    return (collection) => ("send" in collection ? collection.send(value) : collection.add(value));
  const members = "consume" in plain ? plain.receivable() : [...plain];
  const chosen =
    choice < 170 || members.length === 0 ? value : members[tape.choose(members.length)];
  if ("consume" in plain) return (collection) => collection.consume(chosen);
  if (!("remove" in plain)) return (collection) => collection.add(chosen);
  if (choice < 199) return (collection) => collection.remove(chosen);
  return (collection) => collection.assign(collection.filter((member: number) => member % 5 !== 0));
};

const listReads = (tape: Tape, value: Untyped, plain: Untyped): Operation[] => {
  const limit = tape.choose(80);
  /** Also returns what the quantifier has visited. */
  const quantify = (name: string) => (collection: Untyped) => {
    const visited: unknown[] = [];
    const result = collection[name](
      (member: unknown) => visited.push(member) > limit === (name !== "every"),
    );
    return [result, visited];
  };
  const reads: Operation[] = [
    (collection) => [collection.size, collection.has(value), [...collection], collection.toJSON()],
    quantify(["some", "every", "filter", "count"][tape.choose(4)]),
  ];
  if (!("where" in plain)) return reads;
  const query = Object.fromEntries(
    Object.entries(value).filter(([name]) => name === "type" || tape.choose(3) === 0),
  );
  const member = [...plain][limit % 10];
  reads.push((collection) => [collection.where(query), collection.receivable(value.type)]);
  if (member) reads.push((collection) => [collection.canReceive(member), collection.has(member)]);
  if ("copies" in plain)
    reads.push((collection) => [collection.copies(value), collection.copies(member)]);
  return reads;
};

test.each(Object.entries(KINDS))(
  "a tree-backed %s gives the same results and errors as the plain one",
  (_, { create, pick }) => {
    const errors = new Set<string>();
    let largest = 0;
    for (let seed = 0; seed < (isLarge ? seedCount(10) : 1); seed++) {
      const tape = new Tape({ seed });
      const start = create();
      const plain = Object.assign(Object.create(Object.getPrototypeOf(start)), start);
      let tree = toTreeCollection(start);
      for (let step = 0; step < 300; step++) {
        const write = pickWrite(tape, pick(tape), plain);
        for (const operation of [write, ...listReads(tape, pick(tape), plain)]) {
          const expected = describeResult(() => operation(plain));
          expect(describeResult(() => operation(tree))).toBe(expected);
          if (expected?.includes("is full")) errors.add("full");
        }
        largest = Math.max(largest, [...tree].length);
        if (step % 100 !== 70) continue;
        expect(toPlainCollection(tree)).toStrictEqual(plain);
        tree = toTreeCollection(toPlainCollection(tree));
      }
    }
    expect(largest).toBeGreaterThan(40);
    expect([...errors]).toEqual(["full"]);
  },
);

test("an iteration sees the members from before the writes that it makes", () => {
  const tree: Untyped = toTreeCollection(
    createPlainSet(setOf(range(0, 99)) as Untyped, range(0, 49).values),
  );
  for (const member of tree) {
    tree.remove(member);
    tree.add(member + 50);
  }
  expect([...tree]).toEqual(range(50, 99).values);
});
