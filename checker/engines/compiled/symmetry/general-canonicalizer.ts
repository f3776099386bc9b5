// One state for all that differ in nothing but which of their symmetric ids is which.

import type { Layout } from "../state/encoding/layout.ts";
import { Facts } from "./facts.ts";
import type { SymmetricIds } from "./id-values.ts";
import { type LeafGroup, permuteLeaves } from "./leaves.ts";

/** Ids in cells: those of one colour cannot be told apart. A colour is the number of ids in the cells before, so that colours are in order. */
export class Coloring {
  readonly #colours: Int32Array;

  private constructor(colours: Int32Array) {
    this.#colours = colours;
  }

  /** The ids of each domain in a cell; those of a domain stand together. */
  static byDomain(domainOf: Int32Array): Coloring {
    return new Coloring(domainOf.map((domain) => domainOf.indexOf(domain)));
  }

  /** Tells ids apart by facts, until these tell no more. */
  refine(facts: Facts): Coloring {
    let colours = this.#colours;
    const hashes = new Int32Array(colours.length);
    for (let count = countCells(colours); count < colours.length; ) {
      facts.recolor(colours, hashes);
      const finer = splitCells(colours, hashes);
      const now = countCells(finer);
      if (now === count) break;
      count = now;
      colours = finer;
    }
    return new Coloring(colours);
  }

  /** One id before the others of its cell. */
  individualize(chosen: number): Coloring {
    const colour = this.#colours[chosen];
    return new Coloring(
      this.#colours.map((own, id) => (own === colour && id !== chosen ? own + 1 : own)),
    );
  }

  /** In the order of their colours. */
  cells(): number[][] {
    const cells: number[][] = [];
    this.#colours.forEach((colour, id) => {
      (cells[colour] ??= []).push(id);
    });
    return cells.filter((cell) => cell !== undefined);
  }
}

const countCells = (colours: Int32Array): number => new Set(colours).size;

/** Colours in the order of the former ones, and of the hashes where those are the same. */
const splitCells = (colours: Int32Array, hashes: Int32Array): Int32Array =>
  colours.map((colour, id) => {
    let before = colour;
    for (let other = 0; other < colours.length; other++)
      if (colours[other] === colour && hashes[other] < hashes[id]) before++;
    return before;
  });

/**
 * Puts the representative in a state's place: the same for all states of an orbit, and one of them, so that no two orbits are
 * taken for one. Ids are told apart by what the state says of them, again and again until no more are (colour refinement); of
 * some that cannot be told apart each in turn is made to stand out, which tells others apart, and so on (individualisation;
 * Junttila and Kaski, "Engineering an efficient canonical labeling tool", ALENEX 2007, tell of both), unless exchanging them
 * changes nothing. Each way ends with ids in an order, by which they are renamed; the least words win.
 */
export class GeneralCanonicalizer {
  readonly #symmetric: SymmetricIds;
  readonly #places: readonly LeafGroup[];
  readonly #words: number;
  readonly #facts = new Facts();
  readonly #start: Coloring;
  readonly #images: Int32Array;
  readonly #moved: Int32Array;
  readonly #least: Int32Array;
  #isFirst = true;

  constructor({ words }: Layout, places: readonly LeafGroup[], symmetric: SymmetricIds) {
    this.#symmetric = symmetric;
    this.#places = places;
    this.#words = words;
    this.#start = Coloring.byDomain(symmetric.domainOf);
    this.#images = new Int32Array(symmetric.count);
    this.#moved = new Int32Array(words);
    this.#least = new Int32Array(words);
  }

  /** Changes the words of a state in place. */
  canonicalize(W: Int32Array): void {
    this.#facts.clear();
    for (const { hash, leaves } of this.#places)
      for (const { leaf, keys } of leaves) leaf.addFacts(W, this.#facts, hash, keys);
    this.#isFirst = true;
    this.#tryAll(W, this.#start.refine(this.#facts));
    for (let word = 0; word < this.#words; word++) W[word] = this.#least[word];
  }

  /** Which cell comes first must not depend on what ids are called, or another state of the orbit would be led elsewhere. */
  #tryAll(W: Int32Array, colouring: Coloring): void {
    const tie = colouring.cells().find((cell) => cell.length > 1 && !this.#isExchangeable(W, cell));
    if (tie === undefined) this.#keepLeast(W, colouring);
    else for (const id of tie) this.#tryAll(W, colouring.individualize(id).refine(this.#facts));
  }

  /** Whether exchanging any two ids of the cell leaves the state as it is. */
  #isExchangeable(W: Int32Array, cell: readonly number[]): boolean {
    const images = this.#images;
    for (let id = 0; id < images.length; id++) images[id] = id;
    for (let i = 1; i < cell.length; i++) {
      const [one, other] = [cell[i - 1], cell[i]];
      [images[one], images[other]] = [other, one];
      this.#move(W);
      [images[one], images[other]] = [one, other];
      for (let word = 0; word < this.#words; word++)
        if (this.#moved[word] !== W[word]) return false;
    }
    return true;
  }

  /** The first id goes to the first place of its domain, and so on: the numbers of a domain's ids stand together. */
  #keepLeast(W: Int32Array, colouring: Coloring): void {
    let place = 0;
    for (const cell of colouring.cells()) for (const id of cell) this.#images[id] = place++;
    this.#move(W);
    if (this.#isFirst || this.#isLess()) this.#least.set(this.#moved);
    this.#isFirst = false;
  }

  #isLess(): boolean {
    for (let word = 0; word < this.#words; word++)
      if (this.#moved[word] !== this.#least[word]) return this.#moved[word] < this.#least[word];
    return false;
  }

  #move(W: Int32Array): void {
    permuteLeaves(this.#places, this.#symmetric, W, this.#images, this.#moved);
  }
}
