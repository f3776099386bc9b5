/**
 * Distributed linear hashing (LH*): a hashed file grows and shrinks by one bucket at a time, while requests run. Each bucket
 * is on a node of its own, and there is no directory.
 *
 * A bucket of level j holds the keys whose hashes end in the same j bits as its number. A split raises its level, and moves the
 * keys whose next bit is set to a new last bucket. A merge undoes the latest split. A client computes addresses from its image
 * of the file, which may be out of date. A bucket that receives another bucket's key forwards it, knowing only its own level.
 *
 * Source:     Litwin, Neimat and Schneider, "LH* - A Scalable, Distributed Data Structure", ACM TODS 21(4), 1996.
 * Simplified: A key is its own hash. There is one client, and all its requests are writes. Its image is adjusted when the first
 *             bucket forwards the request, not by the reply. The coordinator orders one split or merge at a time, regardless of
 *             the load, and is not otherwise modeled. Nodes do not crash.
 * Added:      A request that finds no bucket at its address starts again at bucket 0.
 */
import type { Read } from "../../language/index.ts";
import { boolean, ghost, implies, leadsTo, mapOf, optional, range, record, setOf, spec } from "../../language/index.ts";

const lastBits = (key: number, bits: number): number => key % 2 ** bits;

/** The level at which a bucket is created, and the bucket that is split to create it. */
export const firstLevelOf = (bucket: number): number => 32 - Math.clz32(bucket);
export const parentOf = (bucket: number): number => lastBits(bucket, firstLevelOf(bucket) - 1);

/** The address of a key in a file with the given number of buckets. */
export const addressOf = (key: number, buckets: number): number => {
  const address = lastBits(key, firstLevelOf(buckets));
  return address < buckets ? address : parentOf(address);
};

/** Image adjustment. Buckets split in order, so the level of a bucket that has split gives a lower bound on the file size. */
export const imageFrom = (bucket: number, level: number): number => 2 ** (level - 1) + bucket + 1;

/** The forwarding address. The one at the bucket's own level may not exist yet, so the one a level lower is preferred. */
const nextAddress = (key: number, bucket: number, level: number): number => {
  const cautious = lastBits(key, level - 1);
  return cautious > bucket ? cautious : lastBits(key, level);
};

export const linearHashing = (constants: { buckets: number; keys: readonly number[] }) => {
  const { buckets, keys } = constants;
  const Bucket = range(0, buckets - 1);
  const Level = range(0, firstLevelOf(buckets - 1));
  const Key = range(0, Math.max(...keys));

  const state = {
    /** A bucket without a level does not exist. */
    bucket: mapOf(Bucket, record({ level: optional(Level), holds: setOf(Key) })),
    /** A split or merge in progress. The keys of bucket `of` are in transit to it (a split) or to its parent (a merge). */
    transfer: optional(record({ of: Bucket, to: Bucket })),
    moving: setOf(Key),
    /** The client's image of the file: the number of buckets that it assumes. */
    image: range(1, buckets),
    request: optional(record({ key: Key, at: Bucket, forwards: range(0, buckets) })),
    /** `overtaken`: the file has changed since the request was sent. */
    history: ghost({ written: setOf(Key), overtaken: boolean }),
  };
  type State = Omit<Read<typeof state>, "history">;

  const size = (s: State) => Bucket.count((b) => s.bucket[b].level !== null);
  const owns = (s: State, b: number, key: number) => s.bucket[b].level !== null && lastBits(key, s.bucket[b].level) === b;
  const isInTransfer = (s: State, key: number) =>
    s.transfer !== null && lastBits(key, firstLevelOf(s.transfer.of)) === s.transfer.of;
  const hasArrived = (s: State) => s.request !== null && s.bucket[s.request.at].level !== null;

  return spec({
    name: "linear-hashing",

    state,

    init: {
      bucket: (b) => ({ level: b === 0 ? 0 : null, holds: [] }),
      transfer: null,
      moving: [],
      image: 1,
      request: null,
      history: { written: [], overtaken: false },
    },

    boundConditions: ["bounded"],

    actions: {
      // The coordinator orders buckets to split and merge.

      split: {
        guard: { oneAtATime: (s) => s.transfer === null, bounded: (s) => size(s) < buckets },
        effect: (s) => {
          const made = size(s);
          const parent = s.bucket[parentOf(made)];
          parent.level = firstLevelOf(made);
          s.transfer = { of: made, to: made };
          s.moving.assign(parent.holds.filter((key) => isInTransfer(s, key)));
          for (const key of s.moving) parent.holds.remove(key);
          s.history.overtaken = s.request !== null;
        },
      },

      merge: {
        guard: { oneAtATime: (s) => s.transfer === null, several: (s) => size(s) > 1 },
        effect: (s) => {
          const last = size(s) - 1;
          s.transfer = { of: last, to: parentOf(last) };
          s.moving.assign([...s.bucket[last].holds]);
          s.bucket[last].holds.clear();
          s.bucket[last].level = null;
          s.history.overtaken = s.request !== null;
        },
      },

      takeKeys: {
        guard: (s) => s.transfer !== null,
        effect: (s) => {
          const { of, to } = s.transfer!;
          s.bucket[to].level = firstLevelOf(of) - (to === of ? 0 : 1);
          for (const key of s.moving) s.bucket[to].holds.add(key);
          s.moving.clear();
          s.transfer = null;
        },
      },

      // Buckets serve requests.

      write: {
        guard: { arrived: hasArrived, owner: (s) => s.request !== null && owns(s, s.request.at, s.request.key) },
        effect: (s) => {
          const { key, at } = s.request!;
          s.bucket[at].holds.add(key);
          s.request = null;
          s.history.written.add(key);
          s.history.overtaken = false;
        },
      },

      forward: {
        guard: (s) => hasArrived(s) && !owns(s, s.request!.at, s.request!.key),
        effect: (s) => {
          const { key, at, forwards } = s.request!;
          const level = s.bucket[at].level!;
          if (forwards === 0) s.image = imageFrom(at, level);
          s.request = { key, at: nextAddress(key, at, level), forwards: forwards + 1 };
        },
      },

      // The client.

      send: {
        params: { key: keys },
        guard: (s) => s.request === null,
        effect: (s, { key }) => {
          s.request = { key, at: addressOf(key, s.image), forwards: 0 };
          s.history.overtaken = s.transfer !== null;
        },
      },

      startAgain: {
        guard: (s) => s.request !== null && !hasArrived(s),
        effect: (s) => {
          s.image = 1;
          s.request = { key: s.request!.key, at: 0, forwards: 0 };
          s.history.overtaken = s.transfer !== null;
        },
      },
    },

    invariants: {
      /** Each key belongs to exactly one bucket, or is in transit between two. */
      oneOwner: (s) => keys.every((key) => Bucket.count((b) => owns(s, b, key)) === (isInTransfer(s, key) ? 0 : 1)),

      /** Every key that was written is stored in the bucket that owns it, or is in transit. */
      writtenIsFound: (s) =>
        s.history.written.every(
          (key) => s.moving.has(key) || Bucket.some((b) => owns(s, b, key) && s.bucket[b].holds.has(key)),
        ),

      /** However stale the client's image is, a request is forwarded at most twice, unless the file changes in the meantime. */
      twoForwards: implies(
        (s) => s.request !== null && !s.history.overtaken,
        (s) => s.request!.forwards <= 2,
      ),
    },

    fairness: { write: "weak", forward: "weak", startAgain: "weak" },

    liveness: {
      /** Every request is eventually served, unless the file keeps changing. */
      answered: leadsTo(
        (s) => s.request !== null,
        (s) => s.request === null || s.transfer !== null,
      ),
    },

    witnesses: {
      /** A request is forwarded a third time, because buckets split while it is in flight. */
      thirdForward: (s) => s.request !== null && s.request.forwards > 2,

      /** After merges, the client's image includes buckets that no longer exist. */
      imageTooLarge: (s) => s.transfer === null && s.image > size(s),
    },
  });
};
