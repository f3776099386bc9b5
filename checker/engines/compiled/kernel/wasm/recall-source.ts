// The text of a look-up in a memo.
import { MEMO, type MemoryLayout, NODE } from "./plan.ts";
import {
  add,
  GOLDEN,
  hash,
  load,
  load64,
  locals,
  same,
  set,
  storeLanes,
  when,
  whileTrue,
} from "./wat.ts";

export const loadMask = (lane: number): string => load64("@memo", MEMO.masks + 8 * lane);

const WRAP_AROUND = when(
  `(i32.eq @entry ${load("@memo", MEMO.end)})`,
  set("entry", load("@memo", MEMO.table)),
);

const probeTable = (lanes: readonly string[]): string => {
  const key = lanes.map((_, i) => `@k${i}`);
  const bytes = 8 * (lanes.length + 1);
  return `
  ${lanes.map((lane, i) => set(`k${i}`, `(i64.and ${lane} ${loadMask(i)})`)).join(" ")}
  ${set("entry", `(i32.add @answer (i32.mul (i32.shr_u ${hash(key)} @shift) #${bytes}))`)}
  ${whileTrue(
    `(local.tee $answer ${load("@entry")})`,
    `(br_if $found ${same(key, (i) => load64("@entry", 8 + 8 * i))})
    ${add("entry", bytes)}
    ${WRAP_AROUND}`,
  )}`;
};

const loadNodeField = (field: keyof typeof NODE): string => load("@entry", NODE[field]);

const WALK_TREE = whileTrue(
  "(i32.lt_s @answer #0)",
  `${set("entry", "(i32.sub #0 @answer)")}
  ${set("answer", `(i32.shr_u (i32.and ${load(loadNodeField("address"))} ${loadNodeField("mask")}) ${loadNodeField("shift")})`)}
  ${set("answer", `(select @answer (local.tee $shift ${loadNodeField("last")}) (i32.lt_u @answer @shift))`)}
  ${set("answer", load("(i32.add @entry (i32.shl @answer #2))", NODE.links))}`,
);

/** Sets `$answer` to what `$memo` says of these lanes. JavaScript is asked if it does not know. */
export const lookUp = ({ at }: MemoryLayout, lanes: readonly string[]): string => `
  (block $found
    ${set("answer", load("@memo", MEMO.table))}
    ${when(`(local.tee $shift ${load("@memo", MEMO.shift)})`, probeTable(lanes))}
    ${storeLanes("#0", at.key, lanes)}
    ${WALK_TREE}
    (br_if $found @answer)
    (br_if $leave (i32.eqz (local.tee $answer (call $miss ${load("@memo", MEMO.number)} @entry)))))`;

const FACTOR = `(i64.const ${BigInt.asIntN(64, GOLDEN)})`;

/** Moves the entries of a former table into the memo's new one. It computes `hash` by Horner's rule, for keys of any length. */
export const REHASH = `
  (func (export "rehash") (param $memo i32) (param $from i32) (param $end i32) (param $bytes i32)
    ${locals("i32", ["entry", "lane"])} (local $hash i64)
    ${whileTrue(
      "(i32.lt_u @from @end)",
      `${when(
        load("@from"),
        `${set("hash", "(i64.const 0)")} ${set("lane", "@bytes")}
        ${whileTrue(
          "(local.tee $lane (i32.sub @lane #8))",
          set("hash", `(i64.mul (i64.add @hash ${load64("(i32.add @from @lane)")}) ${FACTOR})`),
        )}
        ${set("entry", `(i32.shr_u (i32.wrap_i64 (i64.shr_u @hash (i64.const 32))) ${load("@memo", MEMO.shift)})`)}
        ${set("entry", `(i32.add ${load("@memo", MEMO.table)} (i32.mul @entry @bytes))`)}
        ${whileTrue(load("@entry"), `${set("entry", "(i32.add @entry @bytes)")} ${WRAP_AROUND}`)}
        (memory.copy @entry @from @bytes)`,
      )}
      ${set("from", "(i32.add @from @bytes)")}`,
    )})`;
