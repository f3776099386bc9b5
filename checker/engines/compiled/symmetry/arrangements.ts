// Whether something says the same of states whichever symmetric id is which: of every arrangement of the ids that it can tell apart.

import { BOTH_STATES } from "../state/encoding/words.ts";
import type { BitAccess } from "../state/tracer.ts";
import type { Swap, Swaps } from "./swaps.ts";

/** Bits of a state that an answer depends on; `part` says of which one where there are two. */
export interface StateRead {
  readonly part: number;
  readonly word: number;
  readonly mask: number;
}

export interface SymmetryAnswer {
  /** Whether it is the first answer, with ids swapped as they are in the states. */
  readonly matches: boolean;
  /** In the order in which they were read. */
  readonly reads: readonly StateRead[];
}

/** What is asked of one state, or of two: first as they are, and then with ids swapped. */
export interface SymmetryQuery<S> {
  /** Where the words of each state lie among all, and stand when it is asked; undefined of one that it is only compared with. */
  readonly at: readonly (number | undefined)[];
  /** The words of a state that it is compared with, and which of them count. */
  readonly expected?: { readonly words: Int32Array; readonly mask: Int32Array };
  /** What else it is asked about, such as the arguments of a step. */
  readonly subject: S;
  swapSubject(subject: S, swap: Swap): S;
  isSame(one: S, other: S): boolean;
  evaluate(subject: S, states: readonly Int32Array[], masks: readonly Int32Array[]): SymmetryAnswer;
  /** What to throw when the answer is another one, given the last subject that it was the same for. */
  createError(said: string, subject: S): Error;
}

/** Beyond this many arrangements the others are left out. */
const MAX_ARRANGEMENTS = 20_000;

interface Arrangement<S> {
  readonly states: Int32Array[];
  readonly masks: Int32Array[];
  subject: S;
  /** What the answer was found to depend on here. */
  reads: readonly StateRead[];
}

/** One question, asked of every arrangement of the ids. */
export class ArrangementSearch<S> {
  readonly #swaps: Swaps;
  readonly #question: SymmetryQuery<S>;
  readonly #levels: Arrangement<S>[];
  readonly #stack: Swap[] = [];
  readonly #labels: number[] = [];
  readonly #found: BitAccess[] = [];
  #tried = 0;
  #visit: ((masks: readonly Int32Array[], subject: S) => void) | undefined;
  /** Whether all arrangements were tried. */
  isExact = true;

  constructor(swaps: Swaps, question: SymmetryQuery<S>) {
    this.#swaps = swaps;
    this.#question = question;
    const { at, expected, subject } = question;
    const words = at.map((from) =>
      from === undefined ? expected!.words : BOTH_STATES.slice(from, from + swaps.words),
    );
    const masks = at.map((from) =>
      from === undefined ? expected!.mask : new Int32Array(swaps.words),
    );
    this.#levels = [{ states: words, masks, subject, reads: [] }];
  }

  /**
   * What the answer depends on: it is the same, whatever the arrangement, for all states that have these bits in common. They come
   * in an order in which each follows from the values of those before.
   */
  findDependencies(): readonly BitAccess[] {
    try {
      this.#isNew();
      while (this.#labelled() && this.#tryFrom(0)) this.#tried = 0;
      return this.#found;
    } finally {
      this.#load(this.#levels[0]);
    }
  }

  /** Shows every arrangement, once it is known what the answer depends on: the states at hand, those bits of them, and the subject. */
  each(visit: (masks: readonly Int32Array[], subject: S) => void): void {
    this.#visit = visit;
    try {
      this.#tried = 0;
      this.#tryFrom(0);
    } finally {
      this.#load(this.#levels[0]);
    }
  }

  #load({ states }: Arrangement<S>): void {
    this.#question.at.forEach((at, part) => {
      if (at !== undefined) BOTH_STATES.set(states[part], at);
    });
  }

  /** Gives ids the same label when swapping them changes nothing that the answer is known to depend on. */
  #labelled(): true {
    const { domainOf } = this.#swaps;
    for (let id = 0; id < domainOf.length; id++) {
      this.#labels[id] = id;
      for (let other = domainOf.indexOf(domainOf[id]); other < id; other++) {
        if (this.#labels[other] !== other || !this.#changesNothing(this.#swaps.get(other, id)))
          continue;
        this.#labels[id] = other;
        break;
      }
    }
    return true;
  }

  #changesNothing(swap: Swap): boolean {
    const [{ states, masks, subject }] = this.#levels;
    const swapped = this.#swapped(this.#levels[0], swap, 1);
    for (let part = 0; part < masks.length; part++) {
      for (let word = 0; word < this.#swaps.words; word++) {
        const mask = masks[part][word];
        if (swapped.masks[part][word] !== mask) return false;
        if (((swapped.states[part][word] ^ states[part][word]) & mask) !== 0) return false;
      }
    }
    return this.#question.isSame(swapped.subject, subject);
  }

  /** The state with ids swapped, at that place among the levels. */
  #swapped({ states, masks, subject }: Arrangement<S>, swap: Swap, at: number): Arrangement<S> {
    const level = (this.#levels[at] ??= {
      states: states.map(() => new Int32Array(this.#swaps.words)),
      masks: masks.map(() => new Int32Array(this.#swaps.words)),
      subject,
      reads: [],
    });
    for (let part = 0; part < states.length; part++) {
      swap.state(states[part], level.states[part]);
      swap.mask(masks[part], level.masks[part]);
    }
    level.subject = this.#question.swapSubject(subject, swap);
    return level;
  }

  /** Tries all arrangements of the ids from this one on. True as soon as the answer depends on more than was known: all is tried again. */
  #tryFrom(id: number): boolean {
    const { domainOf } = this.#swaps;
    if (id === domainOf.length || (this.#visit === undefined && this.#isSettled(id))) return false;
    for (let other = id; other < domainOf.length && domainOf[other] === domainOf[id]; other++) {
      if (this.#labels.indexOf(this.#labels[other], id) < other) continue;
      if (other === id ? this.#tryFrom(id + 1) : this.#trySwapped(id, other)) return true;
    }
    return false;
  }

  #trySwapped(one: number, other: number): boolean {
    if (this.#tried++ >= MAX_ARRANGEMENTS) {
      this.isExact = false;
      return false;
    }
    const labels = this.#labels;
    const swap = this.#swaps.get(one, other);
    this.#swapped(this.#levels[this.#stack.length], swap, this.#stack.length + 1);
    this.#stack.push(swap);
    [labels[one], labels[other]] = [labels[other], labels[one]];
    const isNew = this.#isNew() || this.#tryFrom(one + 1);
    [labels[one], labels[other]] = [labels[other], labels[one]];
    this.#stack.pop();
    return isNew;
  }

  /** Whether the answer is the same however the ids from this one on are arranged, since it hangs on nothing that this changes. */
  #isSettled(id: number): boolean {
    const { domainOf } = this.#swaps;
    for (let one = id; one + 1 < domainOf.length; one++)
      if (domainOf[one + 1] === domainOf[one] && !this.#isUntouched(this.#swaps.get(one, one + 1)))
        return false;
    return true;
  }

  /** Whether swapping these ids changes nothing that was read of the arrangement at hand. */
  #isUntouched(swap: Swap): boolean {
    const at = this.#stack.length;
    const level = this.#levels[at];
    let holdIds = 0;
    for (const { word, mask } of level.reads) {
      if ((mask & swap.moved[word]) !== 0) return false;
      holdIds |= mask & this.#swaps.idBits[word];
    }
    if (holdIds === 0)
      return this.#question.isSame(this.#question.swapSubject(level.subject, swap), level.subject);
    const swapped = this.#swapped(level, swap, at + 1);
    if (!this.#question.isSame(swapped.subject, level.subject)) return false;
    // As a whole: in a sorted set a member that was not read may take the place of one that was.
    return this.#wholeReads(level).every((masks, part) =>
      masks.every(
        (mask, word) => ((swapped.states[part][word] ^ level.states[part][word]) & mask) === 0,
      ),
    );
  }

  #wholeReads({ states, reads }: Arrangement<S>): readonly Int32Array[] {
    const masks = states.map(() => new Int32Array(this.#swaps.words));
    for (const { part, word, mask } of reads) masks[part][word] |= mask;
    for (const mask of masks) this.#swaps.widenMask(mask);
    return masks;
  }

  /** Asks about the arrangement at hand. True when the answer depends on more than was known. */
  #isNew(): boolean {
    const level = this.#levels[this.#stack.length];
    if (this.#visit !== undefined) {
      this.#load(level);
      this.#visit(level.masks, level.subject);
      return false;
    }
    const { matches: isAlike, reads } = this.#ask(level);
    if (!isAlike) throw this.#asymmetric();
    level.reads = [...reads, ...this.#compared(level)];
    let isNew = false;
    for (const { part, word, mask } of reads)
      if ((mask & ~level.masks[part][word]) !== 0 && this.#add(part, word, mask)) isNew = true;
    return isNew;
  }

  /** The bits that count of a state that is only compared with. */
  #compared({ masks }: Arrangement<S>): readonly StateRead[] {
    const part = this.#question.at.indexOf(undefined);
    return part < 0
      ? []
      : [...masks[part]].flatMap((mask, word) => (mask === 0 ? [] : [{ part, word, mask }]));
  }

  #ask(level: Arrangement<S>): SymmetryAnswer {
    this.#load(level);
    return this.#question.evaluate(level.subject, level.states, level.masks);
  }

  /** Adds bits that were read of the arrangement at hand, as bits of the states as they are. */
  #add(part: number, word: number, mask: number): boolean {
    const [{ states, masks }] = this.#levels;
    let bits = new Int32Array(this.#swaps.words);
    bits[word] = mask;
    this.#swaps.widenMask(bits);
    for (let i = this.#stack.length - 1; i >= 0; i--) {
      const before = new Int32Array(this.#swaps.words);
      this.#stack[i].mask(bits, before);
      bits = before;
    }
    let isNew = false;
    bits.forEach((own, at) => {
      const more = own & ~masks[part][at];
      if (more === 0) return;
      masks[part][at] |= more;
      this.#found.push({
        word: this.#question.at[part]! + at,
        mask: more,
        value: states[part][at] & more,
      });
      isNew = true;
    });
    return isNew;
  }

  /** The first of the swaps that led here after which the answer was another one. */
  #asymmetric(): Error {
    const at = this.#stack.findIndex((_, i) => !this.#ask(this.#levels[i + 1]).matches);
    return this.#question.createError(this.#stack[at].description, this.#levels[at].subject);
  }
}
