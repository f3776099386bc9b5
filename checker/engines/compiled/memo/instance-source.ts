// The text of what one recipe does, as far as it is known: tests and assignments of words, without a call.

import type { ReceivableMessages } from "../state/accessors/queue-accessors.ts";
import type { Slots } from "../state/accessors/slots.ts";
import type { ActionInstance, ReceivingInstances } from "./action-instances.ts";
import type { DecisionBranch, DecisionLeaf, LeafOperation } from "./decision-tree.ts";
import type { PropertyDependencies } from "./property-dependencies.ts";

/** A tree of more nodes is walked instead: code of its size would not be optimised. */
const MAX_INLINED_NODES = 300;
/** Likewise a step that is taken in more ways than this. */
const MAX_INLINED_LEAVES = 100;

export class InstanceSource {
  readonly #plainWords: number | undefined;
  readonly #frames: PropertyDependencies | undefined;
  /** The bits of the properties of steps. */
  readonly #ofSteps: number;

  constructor(plainWords: number | undefined, frames: PropertyDependencies | undefined) {
    const ofSteps = frames === undefined ? 0 : frames.stepPropertyBits;
    this.#plainWords = ofSteps === undefined ? undefined : plainWords;
    this.#frames = frames;
    this.#ofSteps = ofSteps ?? 0;
  }

  readonly instances: ActionInstance[] = [];
  readonly leaves: DecisionLeaf[] = [];
  readonly slots: (Slots | ReceivableMessages)[] = [];
  readonly receivers: ReceivingInstances[] = [];
  readonly words = new Set<number>();

  #word(word: number): string {
    this.words.add(word);
    return `w${word}`;
  }

  /** The name of slots, or of queues' heads, in the code. */
  nameSlots(slots: Slots | ReceivableMessages): string {
    if (!this.slots.includes(slots)) this.slots.push(slots);
    return `S${this.slots.indexOf(slots)}`;
  }

  treeSource(root: ActionInstance): string {
    const { root: top, size } = root.tree;
    const at = this.instances.push(root) - 1;
    const met =
      top === undefined || size > MAX_INLINED_NODES ? `step(R[${at}]);` : this.#node(top, at, root);
    return root.present.reduceRight(
      (text, { word, bit }) => `if ((${this.#word(word)} & ${bit}) !== 0) { ${text} }`,
      met,
    );
  }

  /** What the root does at each of its leaves that takes a step, by a number for each; at others the tree is walked. */
  leafSwitchSource(root: ActionInstance): {
    readonly text: string;
    readonly numbers: ReadonlyMap<DecisionLeaf, number>;
  } {
    const at = this.instances.push(root) - 1;
    const numbers = new Map(
      [...root.tree.leaves()].filter(({ isEnabled }) => isEnabled).map((leaf, i) => [leaf, i]),
    );
    for (const [leaf, number] of numbers) if (number >= MAX_INLINED_LEAVES) numbers.delete(leaf);
    const cases = [...numbers].map(
      ([leaf, number]) => `case ${number}: ${this.#leaf(leaf, at, root)} break;`,
    );
    return { text: `switch (leaf) { ${cases.join("\n")} default: step(R[${at}]); }`, numbers };
  }

  #node(node: DecisionBranch | DecisionLeaf, at: number, root: ActionInstance): string {
    if (node.kind === "leaf") return node.isEnabled ? this.#leaf(node, at, root) : "";
    const bits = `${this.#word(node.word)} & ${node.mask}`;
    const tested = node.isTest ? `(${bits}) === 0 ? 0 : ${1 << node.shift}` : bits;
    const known = [...node.children()];
    const isTotal = known.length === node.valueCount;
    if (isTotal && known.length === 2) {
      const [[, zero], [, one]] = known;
      const [no, yes] = [this.#node(zero, at, root), this.#node(one, at, root)];
      if (no === "") return yes === "" ? "" : `if ((${tested}) !== 0) { ${yes} }`;
      return `if ((${tested}) === 0) { ${no} } ${yes === "" ? "" : `else { ${yes} }`}`;
    }
    const cases = known.map(([value, to]) => `case ${value}: ${this.#node(to, at, root)} break;`);
    return `switch (${tested}) { ${cases.join("\n")} ${isTotal ? "" : `default: step(R[${at}]);`} }`;
  }

  #leaf(leaf: DecisionLeaf, at: number, root: ActionInstance): string {
    const mayLose =
      leaf.losses !== undefined ||
      leaf.operations.some(({ verb, losesNewest }) => losesNewest && verb === "put");
    if (mayLose || leaf.operations.some(({ rank }) => rank === undefined))
      return `apply(L[${this.leaves.push(leaf) - 1}], R[${at}]);`;
    if (this.#plainWords !== undefined && leaf.operations.length === 0)
      return this.#plainLeaf(leaf, root, at, this.#plainWords);
    const writes = leaf.writes.map(
      ({ word, mask, value }) =>
        `W[${word}] = ${mask === -1 ? value : `${this.#word(word)} & ${~mask} | ${value}`};`,
    );
    return `${writes.join(" ")} ${leaf.operations.map((operation) => this.#operation(operation)).join(" ")} done${root.action}(R[${at}].step, ${this.#asked(leaf)});`;
  }

  /**
   * The successor's words are handed on without being written: only those that are changed can differ. Properties of steps hold of
   * a step that changes nothing, or nothing that they read; of any other they are asked, with its words written.
   */
  #plainLeaf(leaf: DecisionLeaf, root: ActionInstance, at: number, words: number): string {
    const changed = new Map(
      leaf.writes.map(({ word, mask, value }) => [
        word,
        mask === -1 ? String(value) : `${this.#word(word)} & ${~mask} | ${value}`,
      ]),
    );
    const each = (text: (word: number) => string, between: string) =>
      [...changed.keys()].map(text).join(between);
    const isChanged =
      changed.size === 0 ? "false" : each((word) => `x${word} !== ${this.#word(word)}`, " || ");
    const staged = Array.from({ length: words }, (_, word) =>
      changed.has(word) ? `x${word}` : this.#word(word),
    );
    const asked = this.#asked(leaf);
    const isAsked = (asked & this.#ofSteps) !== 0;
    const plain = isAsked
      ? "n++;"
      : `n++; if (${isChanged}) stage(${[...staged, asked].join(", ")});`;
    const done = `${each((word) => `W[${word}] = x${word};`, " ")} done${root.action}(R[${at}].step, ${asked});`;
    const isPlain = isAsked ? `areSure && !(${isChanged})` : "areSure";
    const taken = this.#ofSteps === 0 ? plain : `if (${isPlain}) { ${plain} } else { ${done} }`;
    return `{ ${each((word) => `const x${word} = ${changed.get(word)};`, " ")} ${taken} }`;
  }

  /** The properties that are asked after the step, a bit each. */
  #asked({ writes, operations }: DecisionLeaf): number {
    if (this.#frames === undefined) return -1;
    const bits = new Map<number, number>();
    for (const { word, mask } of [
      ...writes,
      ...operations.flatMap((operation) => operation.writes),
    ])
      bits.set(word, (bits.get(word) ?? 0) | mask);
    return this.#frames.dirtiedBy(bits);
  }

  #operation({ slots, verb, rank }: LeafOperation): string {
    const call = `${this.nameSlots(slots)}.${verb}Rank(${rank})`;
    return verb === "take" ? `${call};` : `if (!${call}) full();`;
  }

  /** A function of these steps. Each step is undone before the next, so that the words are read once. */
  functionBody(steps: string, action: number, isEnvironment: boolean): string {
    const words = [...this.words].map((word) => `w${word} = W[${word}]`);
    this.words.clear();
    const declared = words.length > 0 ? `const ${words.join(", ")};` : "";
    if (!steps.includes("n++;")) return `${declared} ${steps}`;
    const sure =
      this.#ofSteps === 0
        ? ""
        : `const areSure = ((UNSURE[0] | UNSURE[1]) & ${this.#ofSteps}) === 0;`;
    return `${declared} ${sure} let n = 0; ${steps} if (n !== 0) tookSteps(${action}, n, ${!isEnvironment});`;
  }
}
