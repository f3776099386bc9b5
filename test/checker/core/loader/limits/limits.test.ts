// Which numbers count as limits, and what they are lowered to.
import { expect, test } from "vitest";
import { listWithHelpers, readCode } from "../../../../../checker/core/loader/limits/constants.ts";
import { LimitFinder } from "../../../../../checker/core/loader/limits/find-limits.ts";
import { chooseLowerValues } from "../../../../../checker/core/loader/limits/lower-limits.ts";

/** The handler is compiled from text, so that no compiler changes its numbers. */
const listLimits = (body: string, bounded: string[] = []) => {
  const handler = new Function(`
    const [MAX, config] = [5000, { seen: { most: 7000 } }];
    const trim = (list, most) => (list.length > most ? trim(list.slice(1), most) : list);
    const takeFee = (amount, divisor) => amount / divisor;
    return (me, m) => { ${body} };`)();
  const functions = listWithHelpers([handler]);
  const finder = new LimitFinder(functions, bounded);
  const limits = functions
    .map(readCode)
    .flatMap((code) => code!.constants.filter((constant) => finder.isLimit(constant, code!)));
  return limits.map(({ value }) => value).filter((value) => value > 130);
};

test.for([
  ["if (me.seen.size >= MAX) me.seen.clear();", 5000],
  ["if (config.seen.most < me.seen.size + 1) me.seen.clear();", 7000],
  ["const { most } = config.seen; if (me.seen.size >= most) me.seen.clear();", 7000],
  ["const n = me.rows.keys().length; if (n === 2 ** 16) return;", 65536],
  ["const most = 3000; me.log = me.log.slice(-most);", 3000],
  ["me.log.splice(0, Math.floor(MAX / 2));", 5000],
  ["me.log = trim(me.log, 4000);", 4000],
  ["me.log = me.log.filter((row, i) => i < 4000);", 4000],
  ["for (let i = 0; i < MAX; i++) me.log.pop();", 5000],
  ["me.tries.set(m.id, (me.tries.get(m.id) ?? 0) + 1); if (me.tries.get(m.id) > 200) return;", 200],
  ["if (++me.rows.get(m.id).tries > 200) return;", 200],
  ["me.next += 1; if (m.seq < me.next - 10_000) return;", 10000],
] as const)("`%s` has the limit %d", ([body, limit]) => {
  expect(listLimits(body)).toEqual([limit]);
});

test.for([
  "if (m.amount > MAX) me.flagged.add(m.id);",
  "me.fees += takeFee(m.amount, 10_000);",
  "me.tries++; me.waitMs = Math.min(100 * 2 ** me.tries, 30_000);",
  "me.tries++; if (me.now > me.start + me.tries * 1_000) return;",
  "me.hash = (me.hash * 31 + m.id) % 1_000_003;",
])("`%s` has no limit", (body) => {
  expect(listLimits(body)).toEqual([]);
});

test("a number that wraps within its range is no limit", () => {
  const body = "me.seq = (me.seq + 1) % 256;";
  expect([listLimits(body), listLimits(body, ["seq"])]).toEqual([[256], []]);
});

test.for([
  [[100_000], [12]],
  [
    [1_000, 2_000],
    [12, 24],
  ],
  [
    [100, 9_900, 10_000],
    [331, 431],
  ],
  [
    [100, 5_000, 100_000],
    [331, 1_097],
  ],
  [[2, 130], []],
])("the limits %j are lowered to %j", ([limits, lowered]) => {
  expect([...chooseLowerValues(limits).values()]).toEqual(lowered);
});
