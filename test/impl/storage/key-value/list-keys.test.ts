// The client's `list`, on a store to which the test writes between any two requests.
import { expect, test } from "vitest";
import { createCalls } from "../../../../impl/kit/client.ts";
import { createCommandParser } from "../../../../impl/kit/command-parser.ts";
import { applyCommand } from "../../../../impl/kit/state-machine.ts";
import { DEFAULT_LIMITS } from "../../../../impl/runtime/tcp/limits.ts";
import { encodePayload } from "../../../../impl/runtime/tcp/payload.ts";
import { MAX_RETAINED_CHANGES } from "../../../../impl/storage/key-value/change-history.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { getKeys } from "../../../../impl/storage/key-value/store.ts";
import { listSeeds } from "../../../large.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { seededRandom } from "../../../support/seeded-random.ts";
import type { Untyped } from "../../kit/machine/logs.ts";

const parse = createCommandParser(keyValue.commands);
const nameKey = (index: number): string => `k${10_000 + index}`;
const nameKeys = (count: number): string[] => Array.from({ length: count }, (_, i) => nameKey(i));

const createStore = (keys: readonly string[]) => {
  const state = keyValue.initial();
  const apply = (command: object): Untyped =>
    applyCommand(keyValue as Untyped, state, {
      ...(parse(command as never) as Untyped),
      now: store.now,
    });
  const store = {
    now: 1,
    run: (...calls: string[][]) => apply({ type: "run", calls }),
    listNow: () =>
      [...getKeys(state).byName()].flatMap(([key, { expires = Number.POSITIVE_INFINITY }]) =>
        Number(expires) > store.now ? [key] : [],
      ),
    /** Calls `afterRequest` with each command that the list sends, and its result. */
    list: (fields: object, afterRequest: (command: Untyped, result: Untyped) => void) =>
      createCalls({ schema: keyValue }, async (command) => {
        const result = apply(command);
        afterRequest(command, result);
        return result;
      }).list(fields) as Promise<Untyped>,
  };
  for (const key of keys) store.run(["SET", key, ""]);
  return store;
};

test.for(listSeeds(20))(
  "a list equals the keys at some moment of its call (seed %i)",
  async (seed) => {
    const random = seededRandom(seed);
    const store = createStore(nameKeys(2_500));
    const anyKey = () => nameKey(random(2_600));
    const writes: (() => string[][])[] = [
      () => [["RENAME", anyKey(), `${anyKey()}x`]],
      () => [["DEL", ...Array.from({ length: 300 }, anyKey)]],
      () => Array.from({ length: 20 }, () => ["SET", anyKey(), "", "PX", "2"]),
      // The changes of this one write take several answers of `watch`.
      () => Array.from({ length: 4 }, () => ["SET", `${anyKey()}y`, "v".repeat(200_000)]),
      () => [
        ["SET", "other", ""],
        ["SET", "__proto__", ""],
      ],
      () => (random(8) === 0 ? [["FLUSHALL"], ["SET", anyKey(), ""]] : [["DEL", "other"]]),
    ];
    const prefix = ["", "k", "k11"][random(3)];
    const after = ["", nameKey(200)][random(2)];
    const most = [undefined, 1_000, 1_900][random(3)];
    const listExpected = () => {
      const keys = store.listNow().map((key) => (key.startsWith("\uffff") ? "__proto__" : key));
      const found = keys.filter((key) => key.startsWith(prefix) && key > after).sort();
      return `${found.slice(0, most)} ${most && found.length > most}`;
    };
    const moments = [listExpected()];
    const { keys, more } = await store.list({ prefix, after, most }, () => {
      store.now += random(2);
      moments.push(listExpected());
      if (random(3) > 0) store.run(...writes[random(writes.length)]());
      moments.push(listExpected());
    });
    expect(moments.includes(`${keys} ${more}`)).toBe(true);
  },
);

test("the key __proto__ is listed if a call of run has set it", async () => {
  const store = createStore(["A", "__proto__", "a"]);
  expect((await store.list({}, () => {})).keys).toEqual(["A", "__proto__", "a"]);
});

test("keys that expire together during a list are all missing, although nobody writes", async () => {
  const store = createStore(nameKeys(1_500));
  store.run(["SET", "a", "", "PX", "10"], ["SET", "z", "", "PX", "10"]);
  const { keys } = await store.list({}, ({ after }) => {
    if (after === "") store.now = 100;
  });
  expect(keys).toEqual(nameKeys(1_500));
});

const overwrite = (store: ReturnType<typeof createStore>, times: number) =>
  store.run(...Array.from({ length: times }, () => ["SET", nameKey(0), ""]));

test("a list ends although more is written meanwhile than the history holds", async () => {
  const store = createStore(nameKeys(2_500));
  const { keys } = await store.list({}, ({ type }) => {
    if (type === "list") overwrite(store, MAX_RETAINED_CHANGES.value / 2);
  });
  expect(keys).toEqual(nameKeys(2_500));
});

test("a list fails if the history cannot cover a single page", async () => {
  const store = createStore(nameKeys(1_000));
  const listing = store.list({}, ({ type, after }) => {
    if (type === "list" && after === "") overwrite(store, MAX_RETAINED_CHANGES.value + 1);
  });
  expect(await awaitRefusal(listing)).toContain("changes faster than this list can follow");
});

test("each page of long keys fits into a frame, and the list is complete", async () => {
  const long = nameKeys(60).map((key) => key.padEnd(100_000, "€"));
  const store = createStore(long);
  const sizes: number[] = [];
  const { keys, more } = await store.list({}, (_, result) => {
    sizes.push(encodePayload(result).length);
  });
  expect([keys.length, keys.at(-1) === long.at(-1), more]).toEqual([60, true, undefined]);
  expect(Math.max(...sizes)).toBeLessThan(DEFAULT_LIMITS.frameBytes);
  expect(await store.list({ most: 60 }, () => {})).toHaveProperty("more", false);
});

test("a page that does not fit is refused with the number of keys that do", async () => {
  const store = createStore(nameKeys(60).map((key) => key.padEnd(100_000, "€")));
  const answers: object[] = [];
  await store.list({}, (_, result) => answers.push(result));
  expect(answers[0]).toEqual({
    type: "refused",
    why: expect.stringContaining("only 55 of these keys fit into one answer. Upgrade the client"),
  });
});
