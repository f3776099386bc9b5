import { inspect } from "node:util";
import fc from "fast-check";
import { current, freeze, immerable, produce } from "immer";
import { expect, test } from "vitest";
import type { Untyped } from "../../../checker/model/schema/schema.ts";
import {
  createEditor,
  type Editor,
  editWithImmer,
  isDraft,
  undraft,
} from "../../../impl/runtime/draft.ts";
import { peek } from "../../../impl/runtime/peek.ts";

const createState = (): Untyped =>
  freeze(
    {
      a: { a: 1, b: { a: [1, 2] } },
      b: [{ a: 2 }, { a: { b: 0 } }, [{ c: 1 }], 0],
      c: Object.assign(Object.create(null), { a: { a: 0 }, b: undefined }),
    },
    true,
  );

const isObject = (value: unknown) => typeof value === "object" && value !== null;

const listObjects = (value: Untyped): object[] =>
  isObject(value) ? [value, ...Object.values(value).flatMap(listObjects)] : [];

/** Each gets an object or an array, and two of its keys. What it returns is compared too. */
const OPERATIONS: Record<string, (part: Untyped, key: Untyped, other: Untyped) => unknown> = {
  read: (part, key) => JSON.stringify([part[key], key in part, Object.keys(part)]),
  peek: (part) => JSON.stringify(peek(part)),
  snapshot: (part) => (isDraft(part) ? undraft(part) : null),
  setNumber: (part, key) => void (part[key] = 1),
  setUndefined: (part, key) => void (part[key] = undefined),
  setObject: (part, key) => void (part[key] = { a: [{ b: 1 }] }),
  setItself: (part, key) => void Object.assign(part, { [key]: part[key] }),
  wrap: (part, key) => void (part[key] = { a: [part[key]] }),
  alias: (part, key, other) => void (part[key] = part[other]),
  swap: (part, key, other) => void ([part[key], part[other]] = [part[other], part[key]]),
  remove: (part, key) => (Array.isArray(part) ? part.splice(key, 1).length : delete part[key]),
  truncate: (part, key) => Array.isArray(part) && (part.length = key),
  unshift: (part) => Array.isArray(part) && part.unshift({ c: 0 }),
  reverse: (part) => Array.isArray(part) && part.reverse().length,
  filter: (part, key) => Array.isArray(part[key]) && void (part[key] = part[key].filter(isObject)),
};

const anyOperation = fc.record({
  name: fc.constantFrom(...Object.keys(OPERATIONS)),
  path: fc.array(fc.nat(2), { maxLength: 3 }),
  key: fc.nat(2),
  other: fc.nat(2),
});

const toKey = (part: Untyped, n: number) =>
  Array.isArray(part) ? Math.min(n, part.length) : "abc"[n];

test("random edits give the values, snapshots and shared parts that immer gives", () => {
  const property = fc.property(fc.array(anyOperation, { maxLength: 8 }), (operations) => {
    const run = (edit: Editor) => {
      const before = createState();
      const results: unknown[] = [];
      const after = edit(before, (draft) => {
        for (const { name, path, key, other } of operations) {
          let part = draft;
          for (const n of path) if (isObject(part[toKey(part, n)])) part = part[toKey(part, n)];
          results.push(OPERATIONS[name](part, toKey(part, key), toKey(part, other)));
        }
      });
      const old = listObjects(before);
      const parts = listObjects(after).map((part) => [
        old.indexOf(part),
        Object.isFrozen(part),
        Object.getPrototypeOf(part) === null,
      ]);
      return { after, results, parts };
    };
    expect(run(createEditor())).toStrictEqual(run(editWithImmer));
  });
  fc.assert(property, { numRuns: 500 });
});

class Marked {
  [immerable] = true;
  count = 0;
}

test.each<[string, (draft: Untyped) => unknown]>([
  ["calls current", (draft) => (draft.saved = current(draft.plain))],
  [
    "calls produce",
    (draft) => (draft.plain = produce(draft.plain, (part: Untyped) => void part.count++)),
  ],
  ["edits a class that is marked for immer", (draft) => draft.marked.count++],
])("an edit that %s is left to immer", (_, change) => {
  const state = freeze({ plain: { count: 0 }, marked: new Marked() }, true);
  const after = createEditor()(state, change);
  expect(after).not.toEqual(state);
  expect(after).toStrictEqual(editWithImmer(state, change));
});

test("a draft prints its value, and cannot be used after its edit", () => {
  let kept: Untyped;
  createEditor()(createState(), (draft) => {
    kept = draft.a.b.a;
    kept.push(3);
    expect(inspect(kept)).toBe("[ 1, 2, 3 ]");
  });
  expect(() => kept[0]).toThrow("belongs to an earlier step");
  expect(() => (kept[0] = 1)).toThrow("belongs to an earlier step");
});
