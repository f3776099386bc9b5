// What lies where in the memory that the WebAssembly module and JavaScript share. Addresses and offsets are in bytes.

import type { Model } from "../../../../model/definition/model.ts";
import { hasLiveness } from "../../../../model/definition/model.ts";
import type { Schema } from "../../../../model/schema/schema.ts";
import { listLossyNetworks } from "../../../../model/state/leaves.ts";
import type { ReceivingInstances } from "../../memo/action-instances.ts";
import type { MemoizedActions } from "../../memo/memoized-actions.ts";
import { hasNarrowSlots } from "../../state/accessors/slots.ts";
import type { Layout, PartLayout, SlotsLayout } from "../../state/encoding/layout.ts";
import { MAX_WORDS } from "../../state/encoding/words.ts";

/** The most states that one call expands, and the most successors that it returns. */
export const MAX_BATCH_STATES = 1_024;
export const MAX_BATCH_SUCCESSORS = 8_192;

/** The size of the filter of recent states. */
const FILTER_BYTES = 2 ** 19;

/** A memo: a hash table from the bits that its masks select to an answer. An entry is an answer in 8 bytes, then its key. */
export const MEMO = {
  table: 0,
  shift: 4,
  end: 8,
  number: 12,
  next: 16,
  stillFor: 20,
  rows: 24,
  row: 28,
  rowFor: 32,
  masks: 40,
} as const;
/**
 * What `rows` of a memo of steps leads to: 2^`changeBits` changes, each with a tag, and then 2^`bits` rows. A row has a bit for each
 * change, and then its key. `row` is that of the state whose serial number is `rowFor`.
 */
export const ROWS = { changeBits: 8, bits: 15, key: 32 } as const;
export const rowBytes = (lanes: number): number => ROWS.key + 8 * lanes;
/** In a memo whose `shift` is 0, `table` links to a decision tree instead. A node reads a word of the key; values above `last` count as it. */
export const NODE = { address: 0, mask: 4, shift: 8, last: 12, links: 16 } as const;
/** What an action does with given arguments. For each lane, `lanes` has the bits that it keeps and the bits that it sets. `losses` has a bit for each lossy network whose queue is known to be full. */
export const STEP = {
  counter: 0,
  isLive: 4,
  action: 8,
  tag: 12,
  operations: 16,
  losses: 20,
  lanes: 24,
} as const;
/** A cell in a list of steps. If the step draws the message at place i, it is at `position + i * stride` in declared order. */
export const CELL = { step: 0, next: 4, position: 8, stride: 12, bytes: 16 } as const;
/**
 * The steps that a memo finds enabled among those that draw no message: a bit for each position that takes its usual step, and a list
 * of the others. The end of a list is a branch that the processor cannot predict.
 */
export const ENABLED = { usual: 0, others: 8, bytes: 16 } as const;
/** So many positions can have a usual step. */
export const MAX_USUAL_POSITIONS = 64;
/** A cell in a list of operations on slots. */
export const OPERATION = { place: 0, verb: 4, member: 8, next: 12, bytes: 16 } as const;
export const VERB = { take: 0, put: 1, putOrLose: 2 } as const;

/** Answers of memos. Other answers are addresses. `unknown` is never stored: the state is left to JavaScript. */
export const ANSWER = { unknown: 0, holds: 1, fails: 2, noSteps: 3 } as const;

/** Where the linked lists of memos begin. */
export const LIST = {
  listed: 8,
  drawn: 12,
  allow: 16,
  steps: 20,
  within: 24,
  inside: 28,
  outside: 32,
  terminal: 36,
} as const;
/** How many states the call at hand has expanded, and how many successors it has returned. */
export const EXPANDED = 40;
export const RETURNED = 44;

type Region =
  /** What a memo did not know: the state, the state before the step, and a tag that names the step or the message. */
  | "key"
  /** Steps taken by action, then steps cut by each `within`, each lossy network and each `allow`. */
  | "counters"
  /** The counters that the state at hand has raised, to be lowered if it is left to JavaScript. */
  | "raised"
  /** By position: a bit that says whether a step is enabled, and the step. */
  | "enabled"
  | "steps"
  /** By position: the first step that was met there. Between states, `steps` holds the same. */
  | "usual"
  /** The slots that are being edited, or the messages that can be drawn, a word each. */
  | "slots"
  | "states"
  /** The successors of the state at hand that the filter does not know. */
  | "fresh"
  | "successors"
  | "parents"
  /** The tags of the steps that lead to `fresh` and to `successors`. Written only for a model with liveness. */
  | "freshTags"
  | "tags"
  | "filter"
  | "heap";

export interface MemoryLayout {
  readonly words: number;
  /** A state is held in so many 64-bit integers. */
  readonly lanes: number;
  /** The first position of each action among all steps, and how many positions there are. */
  readonly firstPosition: readonly number[];
  readonly positions: number;
  /** The networks that messages are drawn from. */
  readonly networks: readonly ReceivingInstances["part"][];
  readonly slots: readonly SlotsLayout[];
  /** The networks that drop a message when they are full. */
  readonly lossy: readonly Schema[];
  readonly counters: number;
  readonly filterBits: number;
  readonly at: Readonly<Record<Region, number>>;
}

/** Where in a key a word that was read lies. */
export const keyWord = ({ lanes }: MemoryLayout, word: number): number =>
  2 * lanes * Math.floor(word / MAX_WORDS) + (word % MAX_WORDS);

const findNarrowSlots = (place: PartLayout): readonly SlotsLayout[] => {
  if (place.kind === "record") return place.fields.flatMap(findNarrowSlots);
  if (place.kind === "map") return place.items.flatMap(findNarrowSlots);
  return place.kind === "slots" && hasNarrowSlots(place) ? [place] : [];
};

const maxMessages = (place: ReceivingInstances["part"]): number =>
  place.kind === "slots" ? place.atMost : place.queues.length;

/** Regions begin at lines of the cache. */
const CACHE_LINE_BYTES = 64;

export const buildMemoryLayout = (
  model: Model,
  { root, words }: Layout,
  ways: MemoizedActions["instances"],
): MemoryLayout => {
  const lanes = Math.ceil(words / 2);
  let positions = 0;
  const firstPosition = ways.map((way = { listed: [] }) => {
    const first = positions;
    positions +=
      "listed" in way
        ? way.listed.length
        : way.receiving.before * way.receiving.maxMessages * way.receiving.after;
    return first;
  });
  const networks = [
    ...new Set(ways.flatMap((way) => (way && "receiving" in way ? [way.receiving.part] : []))),
  ];
  const slots = findNarrowSlots(root);
  const lossy = listLossyNetworks(model.variables).map(({ schema }) => schema);
  const counters = model.actions.length + model.within.length + lossy.length + model.allow.length;
  const filterBits = Math.floor(Math.log2(FILTER_BYTES / (8 * lanes)));
  let next = CACHE_LINE_BYTES;
  const region = (bytes: number): number => {
    const start = next;
    // With room to spare: the last lane of a state may reach one word beyond it.
    next += (Math.floor(bytes / CACHE_LINE_BYTES) + 1) * CACHE_LINE_BYTES;
    return start;
  };
  const at = {
    key: region(8 * (2 * lanes + 1)),
    counters: region(4 * counters),
    raised: region(4 * (2 + lossy.length) * positions),
    enabled: region(positions / 8),
    steps: region(4 * positions),
    usual: region(4 * positions),
    slots: region(
      4 * Math.max(0, ...[...slots, ...networks].map((place) => maxMessages(place) + 1)),
    ),
    states: region(4 * words * MAX_BATCH_STATES),
    fresh: region(8 * lanes * positions),
    successors: region(4 * words * MAX_BATCH_SUCCESSORS),
    parents: region(4 * MAX_BATCH_SUCCESSORS),
    freshTags: region(hasLiveness(model) ? 8 * lanes * positions : 0),
    tags: region(hasLiveness(model) ? 4 * MAX_BATCH_SUCCESSORS : 0),
    filter: region((8 * lanes) << filterBits),
    heap: region(0),
  };
  return {
    words,
    lanes,
    firstPosition,
    positions,
    networks,
    slots,
    lossy,
    counters,
    filterBits,
    at,
  };
};
