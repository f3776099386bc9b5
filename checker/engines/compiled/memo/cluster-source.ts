// Recipes whose message is drawn, looked up by message: one look-up tells what all actions do with it.

import type { ReceivableMessages } from "../state/accessors/queue-accessors.ts";
import type { ActionInstance, ReceivingInstances } from "./action-instances.ts";
import {
  buildClusters,
  ClusterTable,
  createCluster,
  type InstanceCluster,
  MAX_CLUSTER_SIZE,
  MIN_CLUSTER_SIZE,
} from "./clusters.ts";
import type { DecisionLeaf } from "./decision-tree.ts";
import type { InstanceSource } from "./instance-source.ts";
import type { MemoizedActions, ReceivingAction } from "./memoized-actions.ts";
import { type RankTableSource, rankTableSource } from "./rank-table-source.ts";

// Recipes whose arguments are listed, looked up in clusters, as code: first all look-ups, then what they found.

export type InstanceLeafNumbers = Map<ActionInstance, ReadonlyMap<DecisionLeaf, number>>;

/** The text of a recipe as a function of the number of its leaf. */
export const leafFunctionSource = (
  name: string,
  root: ActionInstance,
  {
    text,
    numbers,
    isEnvironment,
  }: { text: InstanceSource; numbers: InstanceLeafNumbers; isEnvironment: boolean },
): string => {
  const taken = text.leafSwitchSource(root);
  numbers.set(root, taken.numbers);
  return `function ${name}(leaf) { ${text.functionBody(taken.text, root.action, isEnvironment)} }`;
};

/** Recipes whose arguments are listed. */
export class ListedClusters {
  readonly #clusters: readonly InstanceCluster[];
  readonly #places = new Map<ActionInstance, { readonly cluster: number; readonly bit: number }>();
  readonly #numbers: InstanceLeafNumbers = new Map();

  constructor(traced: MemoizedActions) {
    const roots = traced.instances.flatMap((ways) => (ways && "listed" in ways ? ways.listed : []));
    this.#clusters = buildClusters(roots.filter((root) => !traced.unclustered.has(root)));
    this.#clusters.forEach((cluster, c) => {
      for (const [root, bit] of cluster.members) this.#places.set(root, { cluster: c, bit });
    });
  }

  has(root: ActionInstance): boolean {
    return this.#places.has(root);
  }

  /** The functions of some roots of an action, and the call of them. */
  steps(
    name: string,
    roots: readonly ActionInstance[],
    text: InstanceSource,
    isEnvironment: boolean,
  ): { readonly functions: string; readonly calls: string } {
    const parts = roots.map((root, i) => {
      const { cluster, bit } = this.#places.get(root)!;
      return {
        cluster,
        bit,
        step: leafFunctionSource(`${name}_${i}`, root, {
          text,
          numbers: this.#numbers,
          isEnvironment,
        }),
        call: `if ((b${cluster} & ${1 << bit}) !== 0) ${name}_${i}(LL[e${cluster} * LT.stride + ${bit}]);`,
      };
    });
    const masks = new Map<number, number>();
    for (const { cluster, bit } of parts)
      masks.set(cluster, (masks.get(cluster) ?? 0) | (1 << bit));
    const any = [...masks].map(([cluster, mask]) => `(b${cluster} & ${mask})`).join(" | ");
    return {
      functions: `${parts.map(({ step }) => step).join("\n")} function ${name}() { ${parts.map(({ call }) => call).join(" ")} }`,
      calls: `if ((${any}) !== 0) ${name}();`,
    };
  }

  get declared(): string {
    return `let LL; ${this.#clusters.map((_, c) => `let e${c} = 0, b${c} = 0;`).join(" ")}`;
  }

  get lookUps(): string {
    if (this.#clusters.length === 0) return "";
    const found = this.#clusters.map((_, c) => `e${c} = LT.find(${c}, ${c + 1});`);
    const read = this.#clusters.map((_, c) => `b${c} = LB[e${c}];`);
    return `${found.join(" ")} const LB = LT.bits; LL = LT.leaves; ${read.join(" ")}`;
  }

  table(traced: MemoizedActions): ClusterTable {
    return new ClusterTable(this.#clusters, this.#clusters.length, this.#numbers, (cluster) =>
      traced.uncluster(cluster.members.keys()),
    );
  }
}

/** An action that draws its message, and the first of its bits: one for each choice of its other parameters. */
interface Receiver {
  readonly action: number;
  readonly receiving: ReceivingInstances;
  readonly firstBit: number;
}

const countChoices = ({ before, after }: ReceivingInstances): number => before * after;

/** The actions that draw from one network. */
export class MessageClusters {
  /** What its variables are called in the code. */
  readonly name: string;
  readonly messages: ReceivableMessages;
  readonly maxMessages: number;
  readonly #drawings: readonly Receiver[];
  readonly #clusters = new Map<number, InstanceCluster>();
  readonly #numbers: InstanceLeafNumbers = new Map();

  constructor(name: string, from: ReceivableMessages, drawings: readonly Receiver[]) {
    this.name = name;
    this.messages = from;
    this.#drawings = drawings;
    this.maxMessages = drawings[0].receiving.maxMessages;
    for (const rank of new Set(
      drawings.flatMap(({ receiving: drawn }) => [...drawn.known.keys()]),
    )) {
      const roots = this.#rootsOf(rank);
      if (roots) this.#clusters.set(rank, createCluster(roots));
    }
  }

  /** One for each network that enough actions draw from. */
  static of(traced: MemoizedActions): readonly MessageClusters[] {
    const byNetwork = new Map<ReceivableMessages, Receiver[]>();
    traced.instances.forEach((ways, action) => {
      if (ways === undefined || !("receiving" in ways)) return;
      const { messages: from, receiving: drawn } = ways;
      const drawings = byNetwork.get(from) ?? [];
      const last = drawings.at(-1);
      const firstBit = last === undefined ? 0 : last.firstBit + countChoices(last.receiving);
      if (firstBit + countChoices(drawn) <= MAX_CLUSTER_SIZE)
        byNetwork.set(from, [...drawings, { action, receiving: drawn, firstBit }]);
    });
    return [...byNetwork]
      .filter(([, drawings]) => drawings.length >= MIN_CLUSTER_SIZE)
      .map(([from, drawings], i) => new MessageClusters(`n${i}`, from, drawings))
      .filter((network) => network.#clusters.size > 0 && !network.#isScattered(traced));
  }

  #isScattered(traced: MemoizedActions): boolean {
    return [...this.#clusters.values()].some(({ members: roots }) =>
      [...roots.keys()].some((root) => traced.unclustered.has(root)),
    );
  }

  /** The recipes for a message with their bits; undefined unless each action that can draw it has met it. */
  #rootsOf(rank: number): ReadonlyMap<ActionInstance, number> | undefined {
    const roots = new Map<ActionInstance, number>();
    for (const { receiving: drawn, firstBit } of this.#drawings) {
      if (rank < drawn.first || rank >= drawn.end) continue;
      const known = drawn.known.get(rank);
      if (known === undefined) return undefined;
      known.forEach((root, i) => void roots.set(root, firstBit + i));
    }
    return roots;
  }

  has(action: number): boolean {
    return this.#drawings.some((drawing) => drawing.action === action);
  }

  /** The functions of an action, by message, and the call of what was found for it. */
  steps(
    { receiving: drawn }: ReceivingAction,
    action: number,
    text: InstanceSource,
    isEnvironment: boolean,
  ): { readonly functions: string; readonly calls: string } {
    const { name } = this;
    const { firstBit } = this.#drawings.find((drawing) => drawing.action === action)!;
    const at = text.receivers.push(drawn) - 1;
    const bits = Array.from({ length: countChoices(drawn) }, (_, i) => firstBit + i);
    const functions = [...this.#clusters.values()].flatMap(({ members: roots }, c) =>
      [...roots]
        .filter(([root]) => root.action === action)
        .map(([root, bit]) =>
          leafFunctionSource(`${name}_${bit}_${c}`, root, {
            text,
            numbers: this.#numbers,
            isEnvironment,
          }),
        ),
    );
    const tables = bits.map((bit) => {
      const entries = [...this.#clusters.values()].map(({ members: roots }, c) =>
        [...roots.values()].includes(bit) ? `${name}_${bit}_${c}` : "undefined",
      );
      return `const ${name}_${bit} = [${entries.join(", ")}];`;
    });
    const loops = Array.from({ length: drawn.before }, (_, b) => {
      const own = bits.slice(b * drawn.after, (b + 1) * drawn.after);
      const calls = own.map(
        (bit) =>
          `if ((x & ${1 << bit}) !== 0) ${name}_${bit}[${name}c[i]](${name}L[e * ${name}T.stride + ${bit}]);`,
      );
      return `for (let i = 0; i < ${name}n; i++) {
        const x = ${name}b[i], e = ${name}e[i];
        if (e !== 0) { ${calls.join(" ")} continue; }
        const rank = ${name}r[i];
        if (rank >= ${drawn.first} && rank < ${drawn.end}) takeDrawn(D[${at}], ${b}, rank);
      }`;
    });
    const mask = bits.reduce((sum, bit) => sum | (1 << bit), 0);
    return {
      functions: `${functions.join("\n")} ${tables.join("\n")} function ${name}_s${action}() { ${loops.join("\n")} }`,
      calls: `if ((${name}a & ${mask}) !== 0) ${name}_s${action}();`,
    };
  }

  /** The messages at hand: how many, and of each its rank, its cluster, its entry and the entry's bits; all of those together. */
  get declared(): string {
    const { name } = this;
    const arrays = ["r", "c", "e", "b"].map(
      (kind) => `${name}${kind} = new Int32Array(${this.maxMessages})`,
    );
    return `const ${arrays.join(", ")}; ${this.#clusterOf.declared} let ${name}n = 0, ${name}a = 0, ${name}L;`;
  }

  /** The clusters by rank. */
  get #clusterOf(): RankTableSource {
    return rankTableSource(
      `${this.name}o`,
      [...this.#clusters.keys()].map((rank, c) => [rank, String(c)]),
      "-1",
    );
  }

  lookUps(slots: string): string {
    const { name } = this;
    return `
    ${name}n = 0; ${name}a = 0;
    for (let i = 0, rank = ${slots}.rankAt(0); rank >= 0; rank = ${slots}.rankAt(++i)) {
      const c = ${this.#clusterOf.at("rank")};
      ${name}r[i] = rank; ${name}c[i] = c; ${name}n++;
      ${name}e[i] = c < 0 ? 0 : ${name}T.find(c, i + 1);
    }
    ${name}L = ${name}T.leaves;
    for (let i = 0; i < ${name}n; i++) ${name}a |= ${name}b[i] = ${name}e[i] === 0 ? -1 : ${name}T.bits[${name}e[i]];`;
  }

  table(traced: MemoizedActions): ClusterTable {
    return new ClusterTable(
      [...this.#clusters.values()],
      this.maxMessages,
      this.#numbers,
      ({ members: roots }) => traced.uncluster(roots.keys()),
    );
  }
}
