// The text of what a thread does in a window, beside the text of the search: it shares its arena and its index.

import type { Layout } from "../state/encoding/layout.ts";
import { canInlineStates, nextSlotSource } from "../state/store/index-source.ts";
import { MAX_LOAD, REGIONS } from "../state/store/table-source.ts";
import { copySource, hashSource, MAX_UNROLLED_WORDS } from "../state/store/words-source.ts";

// The text of what a thread does with its part of the index: it puts candidates there, many at a time, so that it waits for memory once.

interface SharedIndexFragments {
  /** Puts the candidate `CW[o..]`, whose hash is `h`, into a `slot` of the index. Goes on with the next one if it is known. */
  readonly claim: string;
  /** Gives the state that was put there its place in the arena. */
  readonly settle: (slot: string, index: string) => string;
  readonly clear: (slot: string) => string;
  /** Finds the `slot` of the state that is stored at `index`, lies at `A[a..]`, and has the hash `h`. */
  readonly locate: string;
  /** Does this thread's part in rebuilding the index, which had the length `former`. */
  readonly fill: string;
  /** Functions that only these statements call. */
  readonly declared?: string;
}

/** Whether words of one array are those of another, an expression. */
const sameSource = (words: number, one: string, i: string, other: string, j: string): string =>
  words <= MAX_UNROLLED_WORDS
    ? Array.from({ length: words }, (_, k) => `${one}[${i} + ${k}] === ${other}[${j} + ${k}]`).join(
        " && ",
      )
    : `same(${one}, ${i}, ${other}, ${j})`;

const inlineIndexFragments = (words: number): SharedIndexFragments => {
  const last = words - 1;
  const home = words === 2 ? "(h & mask) << 1" : "h & mask";
  const isThere = words === 2 ? "x === marked && T[slot] === CW[o]" : "x === marked";
  return {
    claim: `
    const marked = CW[o + ${last}] | 0x80000000;
    let slot = ${home}, passed = 0;
    for (let x = T[slot + ${last}]; x !== 0; x = T[slot + ${last}]) {
      if (${isThere}) continue candidates;
      slot = ${nextSlotSource(words)};
    }
    ${words === 2 ? "T[slot] = CW[o];" : ""} T[slot + ${last}] = marked;`,
    settle: () => "",
    clear: (slot) => `T[${slot} + ${last}] = 0;`,
    locate: `
    let slot = ${home}, passed = 0;
    while (T[slot + ${last}] !== (A[a + ${last}] | 0x80000000)${words === 2 ? " || T[slot] !== A[a]" : ""}) slot = ${nextSlotSource(words)};`,
    fill: `const size = former / ${REGIONS};
      for (let region = 0; region < ${REGIONS}; region++) if ((regions >>> region) & 1) split(region * size, (region + 1) * size, former);`,
  };
};

/**
 * Until it is settled, a new state's place is one beyond those stored; from there `won` leads to it among the candidates. Threads
 * number what they win each for itself, since none looks into another's regions.
 */
const pointerIndexFragments = (words: number): SharedIndexFragments => {
  const next = nextSlotSource(1);
  return {
    claim: `
    const tag = h & ~mask;
    let slot = h & mask, passed = 0;
    for (let e = T[slot]; e !== 0; e = T[slot]) {
      if ((e & ~mask) === tag) {
        const index = (e & mask) - 1, isStored = index < count, X = isStored ? A : CW, x = (isStored ? index : won[list + index - count]) * ${words};
        if (${sameSource(words, "X", "x", "CW", "o")}) continue candidates;
      }
      slot = ${next};
    }
    T[slot] = tag | (count + claimed + 1);`,
    settle: (slot, index) => `T[${slot}] = (T[${slot}] & ~mask) | (${index} + 1);`,
    clear: (slot) => `T[${slot}] = 0;`,
    locate: `let slot = h & mask, passed = 0; while ((T[slot] & mask) !== index + 1) slot = ${next};`,
    fill: `const size = T.length / ${REGIONS};
      for (let region = 0; region < ${REGIONS}; region++) if ((regions >>> region) & 1) T.fill(0, region * size, (region + 1) * size);
      makeRoom(H.length);
      for (let first = 0; first < count; first += H.length) {
        const states = Math.min(H.length, count - first);
        hashAll(A, first, states, H);
        const n = listOwn(0, states, H, mask, regions, own, ownHashes);
        touched ^= readHomes(n, ownHashes, T, mask);
        enterAll(n, own, ownHashes, first, T, mask);
      }`,
    declared: `
  function enterAll(n, own, H, first, T, mask) {
    for (let i = 0; i < n; i++) {
      let slot = H[i] & mask, passed = 0;
      while (T[slot] !== 0) slot = ${next};
      T[slot] = (H[i] & ~mask) | (first + own[i] + 1);
    }
  }`,
  };
};

/** How it is done with states that lie in the index themselves, and with such that the index leads to. */
export const sharedIndexFragments = (layout: Layout, isIndexed: boolean): SharedIndexFragments =>
  canInlineStates(layout, isIndexed)
    ? inlineIndexFragments(layout.words)
    : pointerIndexFragments(layout.words);

/**
 * `listOwn` lists which of a chunk's candidates are this thread's and says how many; `claimOwn` claims so many. What does not change
 * meanwhile is given to loops as arguments: a variable of the kernel would be read in every round.
 */
export const claimSource = (
  words: number,
  { claim, declared = "" }: SharedIndexFragments,
): string => `
  /** The candidates of a chunk that are this thread's, and their hashes. */
  let own = new Int32Array(0), ownHashes = new Int32Array(0);
  ${declared}
  function same(X, x, Y, y) { for (let i = 0; i < ${words}; i++) if (X[x + i] !== Y[y + i]) return false; return true; }
  function makeRoom(candidates) {
    if (own.length < candidates) { own = new Int32Array(2 * candidates); ownHashes = new Int32Array(2 * candidates); }
  }
  function listOwn(from, to, CH, mask, regions, own, ownHashes) {
    const shift = ${32 - Math.log2(REGIONS)} - Math.clz32(mask);
    let n = 0;
    // No branch, since half of them would be a surprise.
    for (let c = from; c < to; c++) {
      const h = CH[c];
      own[n] = c; ownHashes[n] = h;
      n += (regions >>> ((h & mask) >>> shift)) & 1;
    }
    return n;
  }
  function claimAll(n, own, H, CW, T, A, won, slots, mask, count, list, claimed) {
    candidates: for (let i = 0; i < n; i++) {
      const o = own[i] * ${words}, h = H[i];
      ${claim}
      won[list + claimed] = own[i];
      slots[list + claimed++] = slot;
    }
    return claimed;
  }
  function claimOwn(n) {
    touched ^= fetch(n, ownHashes, T, A, mask, count);
    claimed = claimAll(n, own, ownHashes, CW, T, A, won, slots, mask, count, list, claimed);
  }`;

/** So full may an index become before a window is stored: nobody may ever look for a free slot in vain. */
const MAX_WINDOW_LOAD = 0.85;

export interface WindowConfig {
  readonly isIndexed: boolean;
  /** What is asked of a new state that is at hand and stored at `index`, with ordinal 0. */
  readonly hasStateProperties: boolean;
  /** The bits of all properties of states. */
  readonly statePropertyBits: number;
}

/** A `window` to be returned by the kernel; `WindowKernel` in window-kernel.ts says what each part of it does. */
export const windowSource = (
  layout: Layout,
  { isIndexed, hasStateProperties: isAsked, statePropertyBits: ofStates }: WindowConfig,
): string => {
  const { words } = layout;
  const ways = sharedIndexFragments(layout, isIndexed);
  const perSlot = canInlineStates(layout, isIndexed) ? words : 1;
  return `
  let CW = new Int32Array(0), CH = CW, CP = CW, won = CW, slots = CW, wonBefore = CW;
  let thread = 0, threads = 1, regions = 0;
  /** Where this thread's list of what it won begins, and how long it is. */
  let list = 0, claimed = 0;
  /** Of a chunk's candidates, the slots of those that are new. */
  let settling = new Int32Array(1024);
  ${claimSource(words, ways)}
  /** The properties of these candidates are still to be checked. That is noted by the complement of their parent's place. */
  function collect(at, end) {
    if (at + staged > end) return -1;
    for (let j = 0; j < staged; j++) {
      const b = j * ${words}, c = at * ${words};
      ${copySource(words, "CW", "c", "B", "b")}
      CH[at] = H[j];
      CP[at++] = ~head;
    }
    return at;
  }
  /** Copies in the loop, since V8's own copy into shared memory is slow. */
  function collectBatch(X, parents, n, head, CW, CH, CP, at) {
    for (let j = 0; j < n; j++) {
      const x = j * ${words}, c = (at + j) * ${words};
      ${copySource(words, "CW", "c", "X", "x")}
      ${hashSource(words, (i) => `X[x + ${i}]`)}
      CH[at + j] = h;
      CP[at + j] = head + parents[j];
    }
    return at + n;
  }
  /** Where in the lists lies what a thread has won in this chunk. */
  function wonFrom(chunk, t) { return (t * (won.length / threads) + wonBefore[chunk * threads + t]) | 0; }
  /** Notes their slots, both by candidate and in a list of which there are n already. */
  function listWon(first, end, won, slots, from, settling, listed, n) {
    for (let i = first; i < end; i++) listed[n++] = settling[won[i] - from] = slots[i];
    return n;
  }
  function nextUnchecked(P, index, end) {
    while (index < end && P[index] >= 0) index++;
    return index;
  }
  const window = {
    get memory() { return { arena: A, parents: P, table: T }; },
    adoptMemory({ arena, parents, table }) {
      A = arena; P = parents; T = table;
      capacity = P.length;
      mask = T.length / ${perSlot} - 1;
      bits = 32 - Math.clz32(mask);
      mostInTable = Math.floor(mask * ${MAX_LOAD});
    },
    join(candidates, share) {
      ({ words: CW, hashes: CH, parents: CP, won, slots, wonBefore } = candidates);
      ({ thread, threads, regions } = share);
      list = (thread * (won.length / threads)) | 0;
      together = ${ofStates};
    },
    setPosition(stored, next) { count = stored; head = next; staged = 0; settled = 0; },
    setEpoch(now, from) { if (from !== since) batches?.forgetRecent(); mark = now; since = from; },
    expand(from, to, at, end) {
      for (head = from; head < to && at >= 0; head++) {
        const isBatched = batches !== undefined && !recording;
        if (isBatched) {
          const expanded = batches.expand(head, to, end - at, true);
          at = collectBatch(batches.successors, batches.parents, batches.returned, head, CW, CH, CP, at);
          head += expanded;
          if (head === to) break;
        }
        takeSteps(true);
        at = collect(at, end);
        if (isBatched) batches.rethrow();
      }
      staged = 0; settled = 0;
      return at;
    },
    expandRecorded(state, at, end) {
      recording = true; recorder = listener.record;
      try { return window.expand(state, state + 1, at, end); } finally { recording = false; }
    },
    dryRunRecorded(state) {
      recording = true; recorder = listener.record;
      try { return window.dryRun(state); } finally { recording = false; }
    },
    store(from, to, mostStored) {
      if (count + to - from > Math.min(mostStored, mostInTable)) return false;
      window.growArena(count + to - from);
      const before = count;
      for (let first = from; first < to; first += batch) {
        const n = Math.min(batch, to - first), hashes = CH.subarray(first, first + n);
        touched ^= fetch(n, hashes, T, A, mask, count);
        count = insertAll(CW, CP, first, n, 0, hashes, T, A, P, mask, count);
      }
      for (let index = before; (index = nextUnchecked(P, index, count)) < count; index++) {
        P[index] = ~P[index];
        ${isAsked ? "load(index); ask(index, 0);" : ""}
      }
      return true;
    },
    rollBack(stored) {
      // The last first: the search for a state passes only slots that were taken before it.
      while (count > stored) {
        const index = --count, a = index * ${words};
        ${hashSource(words, (i) => `A[a + ${i}]`)}
        ${ways.locate}
        ${ways.clear("slot")}
      }
    },
    claim(chunk, from, to) {
      makeRoom(to - from);
      const n = listOwn(from, to, CH, mask, regions, own, ownHashes);
      claimed = wonBefore[chunk * threads + thread];
      const hasRoom = claimed + n <= won.length / threads && count + (claimed + n) * threads <= mask * ${MAX_WINDOW_LOAD};
      if (hasRoom) claimOwn(n);
      wonBefore[(chunk + 1) * threads + thread] = claimed;
      return hasRoom;
    },
    storeClaimed(chunk, from, to, index) {
      if (settling.length < to - from) settling = new Int32Array(2 * (to - from));
      settling.fill(-1, 0, to - from);
      makeRoom(to - from);
      let n = 0;
      for (let t = 0; t < threads; t++) n = listWon(wonFrom(chunk, t), wonFrom(chunk + 1, t), won, slots, from, settling, own, n);
      ${canInlineStates(layout, isIndexed) ? "" : "touched ^= readHomes(n, own, T, mask);"}
      for (let c = from; c < to; c++) {
        const slot = settling[c - from];
        if (slot < 0) continue;
        const a = index * ${words}, b = c * ${words};
        ${copySource(words, "A", "a", "CW", "b")}
        const parent = CP[c];
        P[index] = parent < 0 ? ~parent : parent;
        ${ways.settle("slot", "index")}
        ${isAsked ? "if (parent < 0) { load(index); ask(index, 0); }" : ""}
        index++;
      }
    },
    releaseClaims(from, to) {
      for (let t = 0; t < threads; t++) for (let i = wonFrom(from, t); i < wonFrom(to, t); i++) ${ways.clear("slots[i]")}
    },
    needsLargerArena(stored) { return stored > capacity; },
    needsLargerIndex(stored) { return stored > mostInTable; },
    indexGrowthBytes() { return (grownTable() - T.length) * 4; },
    growIndex: widen,
    growArena(stored) { while (stored > capacity) growArena(); },
    rebuildIndex(former) {
      ${ways.fill}
    },
    dryRun(state) {
      head = state;
      takeSteps(false);
      ${isAsked ? "ask(state, 0);" : ""}
      let sum = staged;
      for (let i = 0; i < staged * ${words}; i++) sum = Math.imul(sum ^ B[i], 0x85ebca6b) ^ (sum >>> 15);
      staged = 0; settled = 0;
      return sum;
    },
  };`;
};
