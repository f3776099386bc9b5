// Compares what a predicate may return for some possible messages with what it does return for each real network of them.
import { expect, test } from "vitest";
import type { Untyped } from "../../../../../checker/core/runner/schema/schema.ts";
import { buildValue } from "../../../../../checker/core/runner/state/build-state.ts";
import {
  createNetworkReads,
  mayReturn,
} from "../../../../../checker/designs/engines/merged/hidden-state.ts";
import { ids, range, unordered } from "../../../../../specs/language/index.ts";

const Node = ids("node", 1);
const createSchema = (atMost: number): Untyped =>
  unordered({ between: Node, messages: { A: { n: range(0, 2) }, B: {} }, atMost });
const network = { name: "network", schema: createSchema(2) };
const MESSAGES = [{ type: "A", n: 0 }, { type: "A", n: 2 }, { type: "B" }].map((fields) => ({
  from: 0,
  to: 0,
  ...fields,
}));
/** Real networks get more copies than `network` can hold. */
const MAX_COPIES = 6;
const roomySchema = createSchema(MAX_COPIES * MESSAGES.length);

const SELECTIONS = [
  'where({ type: "A" })',
  'where({ type: "A", n: 1 })',
  "filter((m) => m.n !== 0)",
  'where({ type: "A" }).filter((m) => m.n > 0)',
];
const USES = [
  ".length === 0",
  ".length <= 2",
  ".length < 5",
  ".length + 1 < 6",
  ".length <= s.most",
  ".some((m) => m.n === 2)",
  ".every((m) => m.n === 0)",
  ".every((m, i) => i < 4)",
  ".map((m) => m.n).length < 5",
  "[4] === undefined",
];
const QUERIES = [
  ...SELECTIONS.flatMap((selection) => USES.map((use) => `s.network.${selection}${use}`)),
  "s.network.size < 2",
  "s.network.size < 5",
  "s.network.count((m) => m.n === 2) === 0",
  "s.network.size !== s.most",
  "((all) => all.size < 5)(s.network)",
  "(s.network.size === 0 || s['net' + 'work'].size < 5)",
];

const listMixtures = ([first, ...others]: readonly object[]): object[][] =>
  first === undefined
    ? [[]]
    : listMixtures(others).flatMap((rest) =>
        [0, 1, 2, MAX_COPIES].map((copies) => [...Array(copies).fill(first), ...rest]),
      );

const isProved = (holds: Untyped, values: readonly object[]): boolean => {
  const reads = createNetworkReads();
  const possible = values.map((value) => ({ network, value, queue: undefined }));
  const predicate = {
    holds,
    code: [holds],
    states: 1,
    networks: [network],
    reads,
    possible,
  } as const;
  return !mayReturn(false, predicate)({ most: 4 }) && !reads.needsCapacity;
};

test.for(QUERIES)("`%s` is proved only if it holds in each real network", (query) => {
  for (const text of [query, `!(${query})`]) {
    const holds = new Function(`return (s) => ${text};`)();
    for (let bits = 0; bits < 2 ** MESSAGES.length; bits++) {
      const values = MESSAGES.filter((_, i) => bits & (1 << i));
      const alwaysHolds = listMixtures(values).every((mixture) =>
        holds({ most: 4, network: buildValue(roomySchema, mixture, "network", "network") }),
      );
      expect(alwaysHolds || !isProved(holds, values), `${text} with ${bits}`).toBe(true);
    }
  }
});

test.for([
  's.network.where({ type: "A" }).length === 0 || s.most > 0',
  's.network.count((m) => m.type === "A") <= 1 || s.most > 0',
  "!s.network.size || s.most > 0",
  's.network.where({ type: "A" }).every((m) => m.n <= s.most)',
  's.network.filter((m) => m.type === "A").filter((m) => m.n === 1).length === 0',
])("`%s` is proved for any number of messages", (query) => {
  expect(isProved(new Function(`return (s) => ${query};`)(), MESSAGES)).toBe(true);
});
