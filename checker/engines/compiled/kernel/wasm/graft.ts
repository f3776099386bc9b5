// Decision trees in the module's memory. A link is 0 while nothing is known, an answer, or the negated address of a node.
import type { BitAccess } from "../../state/tracer.ts";
import type { WasmHeap } from "./heap.ts";
import { keyWord, type MemoryLayout, NODE } from "./plan.ts";

/** A wider field is read by several nodes: a node has a link for each value. */
const NODE_MASK = 0b1111;

/** What is read on one way through a tree, in order. */
export type ReadPath = readonly Omit<BitAccess, "value">[];

/** Makes the path that the key at hand takes from this link lead to the answer. A node that reads something else is replaced. */
export const addTreePath = (
  heap: WasmHeap,
  plan: MemoryLayout,
  top: number,
  path: ReadPath,
  answer: number,
): void => {
  const { ints } = heap;
  let link = top;
  for (const { word, mask: all, isTest } of path) {
    const address = plan.at.key + 4 * keyWord(plan, word);
    for (let rest = all; rest !== 0; ) {
      const shift = 31 - Math.clz32(rest & -rest);
      const mask = isTest ? rest : rest & (NODE_MASK << shift);
      const last = isTest ? 1 : mask >>> shift;
      const head = [address, mask, shift, last];
      let node = -ints[link >> 2];
      if (node <= 0 || head.some((value, i) => ints[(node >> 2) + i] !== value)) {
        node = heap.allocate(NODE.links + 4 * ((last | 1) + 1));
        ints.set(head, node >> 2);
        heap.write(link, -node);
      }
      link = node + NODE.links + 4 * Math.min(last, (ints[address >> 2] & mask) >>> shift);
      rest &= ~mask;
    }
  }
  heap.write(link, answer);
};
