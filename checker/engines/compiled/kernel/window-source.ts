// The text of what a thread does in a window, beside the text of the search: it shares its arena and its index.

import type { Layout } from "../state/encoding/layout.ts";
import { canInlineStates, MAX_LOAD } from "../state/store/table-source.ts";
import { copySource, hashSource } from "../state/store/words-source.ts";
import { claimSource, sharedIndexFragments } from "./claim-source.ts";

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
