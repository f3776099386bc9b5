// A G-counter as MCCRDT.tla of tlaplus/Examples bounds it: the least count that any node knows of any other can be taken off all
// of them, after each increment and each merge.
import { instance, mapOf, range, spec } from "../../../specs/language/index.ts";

const counter = ({ nodes, atMost }: { nodes: number; atMost: number }) => {
  const Node = range(1, nodes);
  const state = { count: mapOf(Node, mapOf(Node, range(0, atMost + 1))) };
  type Counts = Record<number, Record<number, number>>;

  const merge = (counts: Counts, from: number, to: number) => {
    for (const of of Node) counts[to][of] = Math.max(counts[to][of], counts[from][of]);
  };
  const reduce = (counts: Counts) => {
    const least = Math.min(...Node.values.flatMap((n) => Node.values.map((of) => counts[n][of])));
    for (const n of Node) for (const of of Node) counts[n][of] -= least;
  };

  return spec({
    name: "counter",
    state,
    init: { count: 0 },
    actions: {
      increment: {
        params: { n: Node },
        effect: (s, { n }) => {
          s.count[n][n]++;
        },
      },
      merge: {
        params: { from: Node, to: Node },
        effect: (s, { from, to }) => {
          merge(s.count, from, to);
        },
      },
      incrementAndReduce: {
        params: { n: Node },
        effect: (s, { n }) => {
          s.count[n][n]++;
          reduce(s.count);
        },
      },
      mergeAndReduce: {
        params: { from: Node, to: Node },
        effect: (s, { from, to }) => {
          merge(s.count, from, to);
          reduce(s.count);
        },
      },
    },
    invariants: {
      ownIsLatest: (s) =>
        Node.every((n) => Node.every((other) => s.count[n][n] >= s.count[other][n])),
    },
    witnesses: { differs: (s) => s.count[1][1] > s.count[2][1] },
  });
};

export const threeNodes = instance(
  counter,
  { nodes: 3, atMost: 3 },
  { within: (s) => [1, 2, 3].every((n) => s.count[n][n] <= 3) },
);
