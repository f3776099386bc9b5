/**
 * Version vectors with a separate get and put, as in Dynamo. This is `multi-leader` with the constant `clients`.
 *
 * A get returns a replica's versions and a context: a version vector that covers all of them. The client passes the context to
 * its put, which may come much later and go to another replica. The put must replace only what the client has read.
 *
 * A plain version vector cannot say that. Two clients read an empty cart, and both put at replica 1, which gives their writes
 * the vectors [1, 0] and [2, 0]. The second dominates the first and replaces it, although its client never saw it.
 *
 * A dotted version vector keeps the write's own number, its dot, apart from the context. Both writes have the context [0, 0],
 * and their dots are (replica 1, 1) and (replica 1, 2). Neither context covers the other dot, so both versions are kept.
 *
 * Source:     Preguiça, Baquero, Almeida, Fonte and Gonçalves, "Dotted Version Vectors: Logical Clocks for Optimistic
 *             Replication", arXiv:1011.5808, 2010, as its authors explain it in github.com/ricardobcl/Dotted-Version-Vectors.
 * Simplified: There is one key. A get or a put goes to one replica. Replicas exchange their versions in one step.
 */
import type { Id, Read } from "../../language/index.ts";
import {
  eventuallyAlways,
  ids,
  listOf,
  mapOf,
  orderedIds,
  range,
  record,
  SpecError,
  setOf,
  spec,
  subsets,
} from "../../language/index.ts";

export interface GetAndPut {
  readonly rule: "last writer wins" | "version vectors";
  readonly replicas: number;
  readonly writes: number;
  readonly clients: number;
  readonly dotted?: boolean;
}

interface Version {
  /** The dot: the number of the replica that accepted the write, and how many writes that replica had accepted with it. */
  readonly by: number;
  readonly count: number;
  /** How many writes of each replica the client had seen. */
  readonly context: readonly number[];
}

/** Returns the plain version vector of a write: its context, with the entry of its replica raised to its own count. */
const toVector = ({ by, count, context }: Version): number[] => context.with(by, count);

const replacesByVector = (newer: Version, older: Version): boolean => {
  const [one, other] = [toVector(newer), toVector(older)];
  return one.every((count, i) => count >= other[i]) && one.some((count, i) => count > other[i]);
};

const replacesByDot = (newer: Version, older: Version): boolean => newer.context[older.by] >= older.count;

export const getAndPut = ({ rule, replicas, writes, clients, dotted = false }: GetAndPut) => {
  if (rule !== "version vectors")
    throw new SpecError(`clients: "${rule}" ignores what a client has read. Leave clients out, or use "version vectors".`);
  const replaces = dotted ? replacesByDot : replacesByVector;
  const Replica = orderedIds("replica", replicas);
  const Client = ids("client", clients);
  /** Writes are numbered in the order in which they happen. */
  const Write = range(1, writes);
  const Count = range(0, writes);
  const Vector = listOf(Count, { atMost: replicas });
  /** The value: a cart to which each write adds its own number. So it also shows which writes the writer had seen. */
  const Cart = subsets(Write);
  const Version = record({ by: range(0, replicas - 1), count: Count, context: Vector, cart: Cart });
  const emptyContext = Replica.values.map(() => 0);

  const state = {
    replica: mapOf(Replica, record({ versions: setOf(Version, { atMost: writes }), accepted: Count })),
    /** The result of the client's get. A client that has not read puts with an empty context. */
    client: mapOf(Client, record({ context: Vector, cart: Cart })),
    written: Count,
  };
  type State = Read<typeof state>;
  type R = Id<"replica">;

  const dropReplaced = <V extends Version>(versions: readonly V[]): V[] =>
    versions.filter((older) => !versions.some((newer) => replaces(newer, older)));
  const isHeld = (s: State, r: R, write: number) => s.replica[r].versions.some(({ cart }) => cart.includes(write));
  const listMissing = (s: State, from: R, to: R) => s.replica[from].versions.filter((one) => !s.replica[to].versions.has(one));

  return spec({
    name: "multi-leader",

    state,

    symmetric: [Client],

    init: { replica: { versions: [], accepted: 0 }, client: { context: emptyContext, cart: [] }, written: 0 },

    boundConditions: ["more"],

    actions: {
      /** A client reads all versions of a replica, and merges their carts. */
      clientGets: {
        params: { c: Client, r: Replica },
        by: "c",
        guard: { more: (s) => s.written < writes },
        effect: (s, { c, r }) => {
          const vectors = [...s.replica[r].versions].map(toVector);
          s.client[c].context = emptyContext.map((_, i) => Math.max(0, ...vectors.map((vector) => vector[i])));
          s.client[c].cart = Write.filter((write) => isHeld(s, r, write));
        },
      },

      /** A client adds an item to the cart that it has read, and stores the result with the context of that read. */
      clientPuts: {
        params: { c: Client, r: Replica },
        by: "c",
        guard: { more: (s) => s.written < writes },
        effect: (s, { c, r }) => {
          s.written++;
          s.replica[r].accepted++;
          const version = {
            by: Replica.values.indexOf(r),
            count: s.replica[r].accepted,
            context: [...s.client[c].context],
            cart: [...s.client[c].cart, s.written],
          };
          s.replica[r].versions.assign(dropReplaced([...s.replica[r].versions, version]));
          s.client[c].context = [...emptyContext];
          s.client[c].cart = [];
        },
      },

      replicaSends: {
        params: { from: Replica, to: Replica },
        by: "from",
        guard: (s, { from, to }) => listMissing(s, from, to).length > 0,
        effect: (s, { from, to }) => {
          s.replica[to].versions.assign(dropReplaced([...s.replica[to].versions, ...listMissing(s, from, to)]));
        },
      },
    },

    invariants: {
      /** Every write is held by some replica or replaced by a write that had seen it, so no item disappears from all carts. */
      nothingIsLost: (s) => Write.every((write) => write > s.written || Replica.some((r) => isHeld(s, r, write))),

      /** Siblings are concurrent: no replica keeps a version beside one whose writer had seen it. */
      noFalseConflicts: (s) =>
        Replica.every((r) => {
          const carts = [...s.replica[r].versions].map(({ cart }) => cart);
          return carts.every((one, i) => carts.every((other, j) => i === j || !one.every((write) => other.includes(write))));
        }),
    },

    fairness: { replicaSends: { weak: ["from", "to"] } },

    liveness: {
      /** All replicas eventually hold the same versions. */
      converges: eventuallyAlways((s) => Replica.every((from) => Replica.every((to) => listMissing(s, from, to).length === 0))),
    },

    witnesses: {
      /** A replica keeps two concurrent versions as siblings. */
      siblings: (s) => Replica.some((r) => s.replica[r].versions.size > 1),
      /** A replica holds a version that includes all writes. */
      allMerged: (s) => Replica.some((r) => s.replica[r].versions.some(({ cart }) => cart.length === writes)),
    },

    terminal: (s) => s.written === writes,
  });
};
