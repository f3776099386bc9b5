// All that a function of the state can do: it is run on every combination of values of the cells that it reads.

import type { Schema } from "../../model/schema/schema.ts";
import { BEFORE, CURRENT } from "../compiled/state/encoding/words.ts";
import type { Cells } from "./cells.ts";
import { Unproven } from "./unproven.ts";

export type Assignment = readonly [cell: number, value: number];

export interface CaseOutcome {
  /** A step is enabled, a property is violated, a witness is reached; or there is an error. */
  readonly isActive: boolean;
  /** In the order of the cells. */
  readonly writes: readonly Assignment[];
  /** The networks that drop a message because they are full. */
  readonly losses?: readonly Schema[];
  readonly failure?: { readonly error: unknown };
}

export const INACTIVE: CaseOutcome = { isActive: false, writes: [] };
export const ACTIVE: CaseOutcome = { isActive: true, writes: [] };

/** Runs on the words at hand, and leaves them as they were. The outcome depends on the cells that are read, and on no other. */
export type CaseEvaluation = () => {
  readonly reads: readonly number[];
  readonly outcome: CaseOutcome;
};

interface Branch {
  readonly cell: number;
  readonly next: CaseNode[];
}
type CaseNode = Branch | CaseOutcome;

/** A run that reads much counts as several, so that the budget bounds memory and time. */
const BRANCHES_PER_RUN = 4;
const READS_PER_RUN = 32;

/** How many more runs a proof may take, and until when, by `performance.now`. */
export interface ProofBudget {
  runs: number;
  readonly until: number;
}

export class CaseTree {
  readonly name: string;
  readonly #cells: Cells;
  readonly #run: CaseEvaluation;
  #top: CaseNode | undefined;

  constructor(name: string, cells: Cells, run: CaseEvaluation) {
    this.name = name;
    this.#cells = cells;
    this.#run = run;
  }

  /** Adds the cases of all values that are known by now. False if the budget does not suffice. */
  complete(budget: ProofBudget): boolean {
    const { all } = this.#cells;
    const path: number[] = [];
    const grow = (known: CaseNode | undefined): CaseNode => {
      const node = known ?? this.#learn(path, budget);
      if (!("cell" in node)) return node;
      path.push(node.cell);
      const cell = all[node.cell % all.length];
      for (let value = 0; value < cell.size && budget.runs >= 0; value++) {
        cell.write(node.cell < all.length ? CURRENT : BEFORE, value);
        node.next[value] = grow(node.next[value]);
      }
      path.pop();
      return node;
    };
    this.#top = grow(this.#top);
    return budget.runs >= 0;
  }

  #learn(path: readonly number[], budget: ProofBudget): CaseNode {
    const { all } = this.#cells;
    if (performance.now() > budget.until)
      throw new Unproven("the proof needs more than half of the time limit");
    const { reads, outcome } = this.#run();
    const cells = [...new Set(reads)];
    budget.runs -= Math.max(
      1,
      (cells.length - path.length) / BRANCHES_PER_RUN,
      reads.length / READS_PER_RUN,
    );
    if (path.some((cell, i) => cells[i] !== cell))
      throw new Unproven(`${this.name} depends on more than the state`);
    return cells.slice(path.length).reduceRight<CaseNode>((below, cell) => {
      const next: CaseNode[] = [];
      next[all[cell % all.length].read(cell < all.length ? CURRENT : BEFORE)] = below;
      return { cell, next };
    }, outcome);
  }

  /** The outcome where the cells have these values. The cells that decide it are added to `reads`. */
  at(values: Int32Array, reads?: number[]): CaseOutcome {
    let node = this.#top!;
    while ("cell" in node) {
      reads?.push(node.cell);
      node = node.next[values[node.cell]];
    }
    return node;
  }

  /** Shows every case: the values that are read, by cell, and the outcome. */
  each(see: (read: ReadonlyMap<number, number>, outcome: CaseOutcome) => void): void {
    const read = new Map<number, number>();
    const visit = (node: CaseNode): void => {
      if (!("cell" in node)) return see(read, node);
      node.next.forEach((next, value) => {
        read.set(node.cell, value);
        visit(next);
      });
      read.delete(node.cell);
    };
    visit(this.#top!);
  }
}
