// What cycles of dependencies are called.
import type { Edge } from "../graph.ts";
import { KIND } from "./dependencies.ts";

type WriterTest = (node: number) => boolean;

const KIND_NAMES = new Map<number, string>([
  [KIND.ww, "ww"],
  [KIND.wr, "wr"],
  [KIND.rw, "rw"],
  [KIND.time, "time"],
  [KIND.overwrote, "ww"],
  [KIND.missed, "rw"],
]);

export const formatKind = (kind: number): string => KIND_NAMES.get(kind) ?? "";

/** By the kinds in their order, from any edge on. */
const ANOMALY_PATTERNS: readonly (readonly [
  name: string,
  kinds: RegExp,
  holds?: (cycle: readonly Edge[], writes: WriterTest) => boolean,
])[] = [
  ["dirty write", /^ww( ww)+$/],
  ["dirty read", /^(?=.*wr)(ww|wr)( (ww|wr))+$/],
  ["lost update", /^rw ww$/, ([one, other]) => one.label === other.label],
  ["non-repeatable read", /^rw wr$/, ([one, other]) => one.label === other.label],
  ["read skew", /^rw wr$/],
  ["write skew", /^rw rw$/, ([one, other]) => one.label !== other.label],
  ["read-only anomaly", /^rw rw wr$/, ([{ from }], writes) => !writes(from)],
  [
    "long fork",
    /^rw wr rw wr$/,
    ([one, , other], writes) => !writes(one.from) && !writes(other.from),
  ],
  ["stale read", /^time rw$/],
];

/** The cycle, turned so that it begins as its name describes it. */
export const classifyCycle = (
  cycle: readonly Edge[],
  writes: WriterTest,
): { readonly name?: string; readonly cycle: readonly Edge[] } => {
  const turns = cycle.map((_, i) => [...cycle.slice(i), ...cycle.slice(0, i)]);
  for (const [name, kinds, holds = () => true] of ANOMALY_PATTERNS) {
    const turned = turns.find(
      (each) =>
        kinds.test(each.map(({ kind }) => formatKind(kind)).join(" ")) && holds(each, writes),
    );
    if (turned) return { name, cycle: turned };
  }
  return { cycle };
};
