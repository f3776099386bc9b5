import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { createCompiledSearch } from "../../../../checker/engines/compiled/compiled-search.ts";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { CheckpointFolder } from "../../../../checker/search/checkpoint/checkpoint-folder.ts";
import { four } from "../../../../specs/commit/two-phase-commit.instances.ts";
import {
  type AnySpec,
  type Instance,
  ids,
  instance,
  mapOf,
  range,
  spec,
} from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { ended, summaryOf, UNLIMITED } from "../../engines/compiled/summary.ts";
import { OneThread } from "../../engines/compiled/threads/one-thread.ts";
import * as grids from "../../engines/compiled/threads/workers/grids.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-checkpoint-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Goes on in a new search after each few slices, and never uses what is left of the last. */
const inPieces = (one: Instance<AnySpec>, threads: number) => {
  const model = buildModel(one);
  const begun = () =>
    createCompiledSearch(model, undefined, threads > 1 ? new OneThread(model, threads) : undefined);
  let pieces = 0;
  for (;;) {
    const search = begun();
    const kept = new CheckpointFolder(folder, "pieces");
    const checkpoint = kept.read();
    if (checkpoint !== undefined) {
      expect(search.findDifference!(checkpoint)).toBeUndefined();
      search.restoreCheckpoint!(checkpoint);
    }
    let came = "more";
    const { states } = search;
    while (came === "more" && (search.states < 2 * states || search.states < 50))
      came = search.advance(0, UNLIMITED);
    if (came !== "more") return { pieces, told: summaryOf(model, search, came) };
    kept.write(search.checkpoint!()!, { uncheckedStates: 0 });
    // Written, and then the process was killed: these states do not count.
    search.advance(0, UNLIMITED);
    const longer = search.checkpoint!()!;
    writeFileSync(join(kept.path, "search.json.next"), "{");
    if (longer.states > states) pieces++;
    kept.close();
  }
};

describe("a search that goes on from checkpoints tells what one in one piece does", () => {
  const cases = {
    "two-phase-commit/4": four,
    "a counterexample": grids.violated,
    "symmetric states": symmetric(four),
  };
  for (const [name, one] of Object.entries(cases)) {
    // Two threads go the same way, and are slower to set up.
    test.for(isLarge ? [1, 2] : [1])(`${name}, by %i`, (threads) => {
      const model = buildModel(one);
      const search = createCompiledSearch(model);
      const whole = summaryOf(model, search, ended(search));
      const { pieces, told } = inPieces(one, threads);
      expect(told).toEqual(whole);
      expect(pieces).toBeGreaterThan(1);
    });
  }
});

function symmetric(one: Instance<AnySpec>): Instance<AnySpec> {
  return { ...one, options: { ...one.options, symmetry: true } } as Instance<AnySpec>;
}

/** Nothing of its text says by how much it counts. */
const counting = (by: { step: number }, most = 30) => {
  const Counter = ids("counter", 2);
  const next = (n: number) => (n + by.step) % (most + 1);
  return instance(
    () =>
      spec({
        name: "counting",
        state: { count: mapOf(Counter, range(0, most)) },
        init: { count: 0 },
        actions: {
          up: {
            params: { counter: Counter },
            effect: (s, { counter }) => {
              s.count[counter] = next(s.count[counter]);
            },
          },
        },
      }) as AnySpec,
    {},
  );
};

describe("a checkpoint", () => {
  const three = counting({ step: 3 });
  const [states, search] = ["states.bin", "search.json"];
  const fileIn = (name: string) => join(folder, readdirSync(folder)[0], name);

  test("of a whole search gives its result again, and one that was stopped goes on", async () => {
    const stopped = await check(three, { checkpoint: folder, states: 500 });
    expect(stopped).toMatchObject({ verdict: "incomplete", checkpoint: {} });
    const whole = await check(three, { checkpoint: folder });
    expect(whole).toMatchObject({
      verdict: "verified",
      states: 31 ** 2,
      generated: 2 * 31 ** 2 + 1,
    });
    expect(whole.checkpoint?.from).toBeGreaterThan(0);
    const again = await check(three, { checkpoint: folder });
    expect(again).toMatchObject({
      verdict: "verified",
      states: 31 ** 2,
      depth: whole.depth,
      checkpoint: { from: 31 ** 2 },
    });
  });

  test("that is damaged is refused", async () => {
    await check(three, { checkpoint: folder });
    const bytes = readFileSync(fileIn(states));
    bytes[bytes.length >> 1] ^= 1;
    writeFileSync(fileIn(states), bytes);
    const place = join(folder, readdirSync(folder)[0]);
    const again = "Delete the folder to start again.";
    const messageOf = async () => (await check(three, { checkpoint: folder })).message;
    expect(await messageOf()).toBe(
      `the checkpoint in ${place} is damaged: its checksum does not match. ${again}`,
    );
    writeFileSync(fileIn(states), bytes.subarray(0, 100));
    expect(await messageOf()).toBe(
      `the checkpoint in ${place} is damaged: states are missing. ${again}`,
    );
    writeFileSync(fileIn(search), "{");
    expect(await messageOf()).toBe(
      `the checkpoint in ${place} is damaged: search.json cannot be read. ${again}`,
    );
  });

  test("of another search is refused, with what differs", async () => {
    await check(three, { checkpoint: folder });
    const messageOf = async (...args: Parameters<typeof check>) => (await check(...args)).message;
    expect(await messageOf(counting({ step: 3 }, 32), { checkpoint: folder })).toMatch(
      /^the checkpoint in .* belongs to a different search: the layout of a state differs\./,
    );
    expect(await messageOf(counting({ step: 2 }), { checkpoint: folder })).toMatch(
      /: the behavior of its actions differs\./,
    );
    expect(await messageOf(three, { checkpoint: folder, engine: "reference" })).toBe(
      "the reference engine does not support checkpoints. Remove the engine option or the checkpoint option.",
    );
  });

  test("cannot be kept in a file", async () => {
    writeFileSync(join(folder, "file"), "");
    const { verdict, message } = await check(three, { checkpoint: join(folder, "file") });
    expect([verdict, message]).toEqual([
      "error",
      expect.stringMatching(/^cannot write checkpoints to .*file.*: E/),
    ]);
  });
});
