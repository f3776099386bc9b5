// The index grows in place, and must find every state afterwards.
import { describe, expect, test } from "vitest";
import {
  allocateInts,
  growInts,
} from "../../../../../../checker/engines/compiled/state/encoding/int-arrays.ts";
import { nextCapacity } from "../../../../../../checker/engines/compiled/state/store/arena-source.ts";
import { tableSource } from "../../../../../../checker/engines/compiled/state/store/table-source.ts";

const tableOf = (words: number, isIndexed: boolean) => {
  const keeping = {
    isIndexed,
    isSymmetric: false,
    isShared: false,
    isCompressed: false,
    recentCacheFrom: 2 ** 30,
  };
  const source = `let ordinal = 0;
    ${tableSource({ words, bits: words * 32 - 1 } as never, keeping)}
    const put = (n) => { staged = 0; stage(${words === 1 ? "n" : "~n, n"}); };
    return {
      hash(n) { put(n); return stagedHashes[0]; },
      add(n) { put(n); insert(0, 0); return count; },
      get buffer() { return table.buffer; },
    };`;
  return new Function("allocateInts", "growInts", "nextCapacity", source)(
    allocateInts,
    growInts,
    nextCapacity,
  );
};

describe.each([
  ["states of one word", 1, false],
  ["states of two words", 2, false],
  ["places in the arena", 2, true],
])("an index of %s", (_, words, isIndexed) => {
  test("finds all that it held, and once it is large leaves no old one behind", () => {
    const table = tableOf(words, isIndexed);
    for (let n = 0; n < 50_000; n++) table.add(n);
    const { buffer } = table;
    for (let n = 0; n < 800_000; n++) table.add(n);
    expect(table.add(0)).toBe(800_000);
    expect(table.buffer === buffer).toBe(true);
    for (let n = 0; n < 800_000; n++) table.add(n);
    expect(table.add(0)).toBe(800_000);
  });

  // With 16,384 slots it grows at 11,469 states. Here they all have their homes in one quarter, and fill two more.
  test.for([0, 1, 2, 3])("finds states that were crowded out of quarter %i", (quarter) => {
    const table = tableOf(words, isIndexed);
    const states: number[] = [];
    for (let n = 0; states.length < 11_500; n++)
      if (((table.hash(n) >>> 12) & 3) === quarter) states.push(n);
    for (const n of [...states, ...states]) table.add(n);
    expect(table.add(states[0])).toBe(states.length);
  });
});
