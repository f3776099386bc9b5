// Recipes whose message is drawn, looked up by message: one look-up tells what all actions do with it.
import type { ReceivableMessages } from "../state/accessors/queue-heads.ts";
import { ClusterTable } from "./cluster-table.ts";
import {
  createCluster,
  type InstanceCluster,
  MAX_CLUSTER_SIZE,
  MIN_CLUSTER_SIZE,
} from "./clusters.ts";
import { type InstanceLeafNumbers, leafFunctionSource } from "./listed-clusters.ts";
import { type RankTableSource, rankTableSource } from "./rank-table.ts";
import type { InstanceSource } from "./root-source.ts";
import type { ActionInstance, ReceivingInstances } from "./roots.ts";
import type { MemoizedActions, ReceivingAction } from "./traced-actions.ts";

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
      if (ways === undefined || !("drawn" in ways)) return;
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
