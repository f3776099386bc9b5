// What is known of a predicate: a tree, and what was last made of it, which is faster and may know less.
import { BOTH_STATES } from "../state/encoding/words.ts";
import { ClusterTable, createCluster } from "./clusters.ts";
import { type DecisionBranch, type DecisionLeaf, DecisionTree } from "./decision-tree.ts";

// The decision tree of a predicate as code: functions of a size that is optimised, which hand over to one another.

/** A subtree of more nodes is a function of its own. */
const NODES_PER_FUNCTION = 250;
/** Beyond this much, code costs more to make than it saves. */
const MAX_COMPILED_NODES = 4_000;

/** What the tree says: 1 when the predicate holds, 0 when it does not, -1 when it was never asked of the like. */
export type CompiledPredicate = () => number;

class PredicateSource {
  readonly functions: string[] = [];

  /** The text of a subtree, and how many nodes of it are not in functions of their own. */
  node(node: DecisionBranch | DecisionLeaf): { text: string; nodes: number } {
    if (node.kind === "leaf") return { text: `return ${node.isEnabled ? 1 : 0};`, nodes: 1 };
    let nodes = 1;
    const cases = [...node.children()].map(([value, to]) => {
      const below = this.node(to);
      nodes += below.nodes;
      return `case ${value}: ${below.text}`;
    });
    const bits = `W[${node.word}] & ${node.mask}`;
    const text = `switch (${node.isTest ? `(${bits}) === 0 ? 0 : ${1 << node.shift}` : bits}) { ${cases.join("\n")} default: return -1; }`;
    return nodes > NODES_PER_FUNCTION ? this.#apart(text) : { text, nodes };
  }

  #apart(text: string): { text: string; nodes: number } {
    const name = `t${this.functions.length}`;
    this.functions.push(`function ${name}() { ${text} }`);
    return { text: `return ${name}();`, nodes: 1 };
  }
}

export const compileTree = (tree: DecisionTree): CompiledPredicate | undefined => {
  if (tree.root === undefined || tree.size > MAX_COMPILED_NODES) return undefined;
  const source = new PredicateSource();
  const { text } = source.node(tree.root);
  return new Function(
    "W",
    `"use strict"; ${source.functions.join("\n")} return () => { ${text} };`,
  )(BOTH_STATES);
};

/** Code is made again when the tree has grown so much: new code is slow until it is optimised. */
const RECOMPILE_GROWTH = 1.2;
/** A tree of more nodes than this is slower as code than one look-up by all bits that it reads. */
const MAX_NODES_WITHOUT_TABLE = 250;
/** A table of more entries than this would crowd out of the caches what it is to make faster. */
const MAX_TABLE_ENTRIES = 1 << 16;

export const HOLDS: DecisionLeaf = { kind: "leaf", isEnabled: true, writes: [], operations: [] };
export const FAILS: DecisionLeaf = { kind: "leaf", isEnabled: false, writes: [], operations: [] };

type Table = ClusterTable<PredicateMemo>;

/** The number of a leaf that holds, in a table. */
const HOLDS_NUMBER = 0;

export class PredicateMemo {
  readonly tree = new DecisionTree();
  #coded: CompiledPredicate | undefined;
  #table: Table | undefined;
  #isScattered = false;
  #codedSize = 0;

  /** 1 or 0, or -1 when it must be asked. */
  lookUp(): number {
    const table = this.#table;
    if (table !== undefined) {
      const entry = table.find(0, 1);
      if (table.bits[entry] === 0) return 0;
      if (table.leaves[entry * table.stride] === HOLDS_NUMBER) return 1;
    } else if (this.#coded !== undefined) {
      const said = this.#coded();
      if (said >= 0) return said;
    }
    const known = this.tree.find(BOTH_STATES);
    return known === undefined ? -1 : known.isEnabled ? 1 : 0;
  }

  compile(): void {
    if (this.tree.size < this.#codedSize * RECOMPILE_GROWTH) return;
    this.#codedSize = this.tree.size;
    this.#table =
      this.#isScattered || this.tree.size <= MAX_NODES_WITHOUT_TABLE ? undefined : this.#tableOf();
    this.#coded = this.#table ? undefined : compileTree(this.tree);
  }

  #tableOf(): Table {
    const scatter = () => {
      this.#isScattered = true;
      this.#table = undefined;
      this.#coded = compileTree(this.tree);
    };
    const numbers = new Map([[this, new Map([[HOLDS, HOLDS_NUMBER]])]]);
    return new ClusterTable(
      [createCluster(new Map([[this as PredicateMemo, 0]]))],
      1,
      numbers,
      scatter,
      {
        most: MAX_TABLE_ENTRIES,
        state: BOTH_STATES,
      },
    );
  }
}
