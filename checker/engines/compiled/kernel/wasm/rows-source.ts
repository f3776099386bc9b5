// The text of a shortcut past a large memo of steps. Its table has an entry for each pair of states, so each step misses the cache.
// But steps change states in few ways. So a row for each state has a bit for each change that is known to be allowed there.
import { MEMO, type MemoryLayout, ROWS, rowBytes, STEP } from "./plan.ts";
import { loadMask } from "./recall-source.ts";
import { hash, load, load64, same, set, storeLanes, times, unless, when } from "./wat.ts";

const SERIAL = "(global.get $serial)";

/** Skips `ask` if it is known that the memo holds of the step at hand. `ask` must leave the block of the state if it does not. */
export const skipIfInRow = ({ lanes }: MemoryLayout, ask: string): string => {
  const read = (i: number) => `(i64.or ${loadMask(i)} ${loadMask(lanes + i)})`;
  const state = times(lanes, (i) => `@k${i}`);
  const change = times(lanes + 1, (i) => `@k${i}`);
  const changeBytes = 8 * (lanes + 1);
  const hasRow = `(i32.eq ${load("@memo", MEMO.rowFor)} ${SERIAL})`;
  // A row is taken over by the state that needs it.
  const takeRow = `
    ${times(lanes, (i) => set(`k${i}`, `(i64.and @p${i} ${read(i)})`)).join(" ")}
    ${set("entry", `(i32.mul (i32.shr_u ${hash(state)} #${32 - ROWS.bits}) #${rowBytes(lanes)})`)}
    ${set("entry", `(i32.add (i32.add @rows #${changeBytes << ROWS.changeBits}) @entry)`)}
    ${unless(
      same(state, (i) => load64("@entry", ROWS.key + 8 * i)),
      `${storeLanes("@entry", 0, [...times(ROWS.key / 8, () => "(i64.const 0)"), ...state])}`,
    )}
    (i32.store offset=${MEMO.row} @memo @entry)
    (i32.store offset=${MEMO.rowFor} @memo ${SERIAL})`;
  // A change keeps its number for good, since rows refer to it. Others with the same hash have none. A free place is all zeros.
  const numberChange = `
    ${times(lanes, (i) => set(`k${i}`, `(i64.and (i64.xor @s${i} @p${i}) ${read(i)})`)).join(" ")}
    ${set(`k${lanes}`, `(i64.or (i64.and ${load64("@step", STEP.action)} ${loadMask(2 * lanes)}) (i64.const 0x8000000000000000))`)}
    ${set("change", `(i32.shr_u ${hash(change)} #${32 - ROWS.changeBits})`)}
    ${set("entry", `(i32.add @rows (i32.mul @change #${changeBytes}))`)}
    ${when(`(i64.eqz ${load64("@entry", 8 * lanes)})`, storeLanes("@entry", 0, change))}`;
  const bit = "(i32.shl #1 @change)";
  return `(block $inRow
    ${set("bitsAt", "#0")}
    ${when(
      `(local.tee $rows ${load("@memo", MEMO.rows)})`,
      `${unless(hasRow, takeRow)}
      ${numberChange}
      ${when(
        same(change, (i) => load64("@entry", 8 * i)),
        `${set("bitsAt", `(i32.add ${load("@memo", MEMO.row)} (i32.shl (i32.shr_u @change #5) #2))`)}
        (br_if $inRow (i32.and ${load("@bitsAt")} ${bit}))`,
      )}`,
    )}
    ${ask}
    ${when("@bitsAt", when(hasRow, `(i32.store @bitsAt (i32.or ${load("@bitsAt")} ${bit}))`))})`;
};
