/**
 * State-based replicated data types: each replica updates its own copy immediately, sends its whole state to the others, and
 * merges the states that it receives. The merge is a least upper bound, so messages may be lost, delayed, duplicated or
 * reordered. Replicas that have seen the same updates have the same state.
 *
 * Source:     Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free Replicated Data Types", SSS 2011. The correct value for a
 *             set of visible updates is specified as in Burckhardt, Gotsman, Yang and Zawirski, "Replicated Data Types:
 *             Specification, Verification, Optimality", POPL 2014.
 * Simplified: A replica sends its state only after each of its own updates. A sent state can be received at any time,
 *             repeatedly, or never.
 */
import {
  eventuallyAlways,
  ghost,
  listOf,
  mapOf,
  oneOf,
  type Read,
  range,
  record,
  sentMessages,
  setOf,
  spec,
  subsets,
} from "../../language/index.ts";
import type { ValueType } from "../../language/types/type.ts";

/** An update, with the updates that its replica had seen when it was made. */
export interface Made<U> {
  readonly number: number;
  readonly does: U;
  readonly after: readonly number[];
}

/** A unique tag for an update: the replica and its number of updates so far. */
export interface Dot {
  readonly by: number;
  readonly count: number;
}

/** The state of a replica at some time, and the numbers of the updates that it included. */
export interface Snapshot<E> {
  readonly state: readonly E[];
  readonly seen: readonly number[];
}

/** An update, with the snapshot of its replica right after it. */
export interface AppliedUpdate<E, U> extends Snapshot<E> {
  readonly number: number;
  readonly does: U;
}

/** A state-based data type. Its state is a list of entries in canonical order, so that equal states are equal lists. */
export interface StateBased<E, U extends string> {
  readonly entry: ValueType<E>;
  readonly atMost: number;
  readonly updates: readonly U[];
  readonly update: (state: readonly E[], does: U, dot: Dot) => E[];
  readonly merge: (one: readonly E[], other: readonly E[]) => E[];
  /** Returns whether the state is correct for a replica that has seen these updates. */
  readonly isRight: (state: readonly E[], seen: readonly Made<U>[]) => boolean;
  /** A specification of the whole execution, for types where `seen` alone does not determine the right state. */
  readonly isValidExecution?: (updates: readonly AppliedUpdate<E, U>[], replicas: readonly Snapshot<E>[]) => boolean;
}

export interface Sizes {
  readonly replicas: number;
  /** The total number of updates across all replicas. */
  readonly updates: number;
  /** A replica restarts, and numbers its updates from 1 again. */
  readonly forgetsCount?: boolean;
}

const isSame = (one: readonly unknown[], other: readonly unknown[]) => JSON.stringify(one) === JSON.stringify(other);

export const stateBased = <E, U extends string>(name: string, constants: Sizes, type: StateBased<E, U>) => {
  const Replica = range(1, constants.replicas);
  const Update = range(1, constants.updates);
  const Does = oneOf(...type.updates);
  const State = listOf(type.entry, { atMost: type.atMost });

  const state = {
    replica: mapOf(
      Replica,
      record({
        state: State,
        /** The number of updates that this replica has made. */
        count: range(0, constants.updates),
        /** The updates that the state includes. Only properties use this field, here and in messages. */
        seen: setOf(Update),
      }),
    ),
    messages: sentMessages({ State: { state: State, seen: subsets(Update) } }, { atMost: constants.updates }),
    made: range(0, constants.updates),
    history: ghost({ update: mapOf(Update, record({ does: Does, after: setOf(Update) })) }),
  };

  /** Only a type that specifies its executions has this invariant. */
  const executionInvariants = () => {
    const { isValidExecution } = type;
    const invariants = {
      /** All updates, and the states that they led to, meet the specification of the data type. */
      validExecution: (s: Read<typeof state>) => {
        // Each update has sent one message, which holds the state right after it.
        const updates = [...s.messages].map(({ state, seen }) => {
          const number = Math.max(...seen);
          return { number, does: s.history.update[number].does, state, seen };
        });
        return isValidExecution!(
          updates.sort((a, b) => a.number - b.number),
          Replica.values.map((r) => ({ state: s.replica[r].state, seen: [...s.replica[r].seen] })),
        );
      },
    };
    return (isValidExecution === undefined ? {} : invariants) as typeof invariants;
  };

  return spec({
    name,

    state,

    init: {
      replica: { state: [] as never, count: 0, seen: [] },
      messages: [] as never,
      made: 0,
      history: { update: { does: type.updates[0], after: [] } as never },
    },

    actions: {
      replicaUpdates: {
        params: { r: Replica, does: Does },
        by: "r",
        guard: (s) => s.made < constants.updates,
        withoutBound: () => true,
        effect: (s, { r, does }) => {
          s.made++;
          s.replica[r].count++;
          s.history.update[s.made].does = does;
          s.history.update[s.made].after.assign(s.replica[r].seen);
          s.replica[r].state = type.update(s.replica[r].state, does, { by: r, count: s.replica[r].count });
          s.replica[r].seen.add(s.made);
          s.messages.add({ type: "State", state: s.replica[r].state, seen: [...s.replica[r].seen] });
        },
      },

      replicaMerges: {
        params: { r: Replica, m: state.messages.any("State") },
        by: "r",
        effect: (s, { r, m }) => {
          s.replica[r].state = type.merge(s.replica[r].state, m.state);
          for (const update of m.seen) s.replica[r].seen.add(update);
        },
      },

      replicaForgets: {
        when: constants.forgetsCount ?? false,
        role: "fault",
        environment: true,
        params: { r: Replica },
        guard: (s, { r }) => s.replica[r].count > 0,
        effect: (s, { r }) => {
          s.replica[r].count = 0;
        },
      },
    },

    invariants: {
      /** A replica's value is the result of exactly the updates that it has seen. */
      showsWhatItHasSeen: (s) =>
        Replica.every((r) =>
          type.isRight(
            s.replica[r].state,
            [...s.replica[r].seen].map((number) => {
              const { does, after } = s.history.update[number];
              return { number, does, after: [...after] };
            }),
          ),
        ),

      /**
       * Strong convergence: replicas that have seen the same updates have the same state, however the updates were delivered.
       */
      sameUpdatesSameState: (s) =>
        Replica.every((one) =>
          Replica.every(
            (other) =>
              !isSame([...s.replica[one].seen], [...s.replica[other].seen]) ||
              isSame(s.replica[one].state, s.replica[other].state),
          ),
        ),

      ...executionInvariants(),
    },

    // Every state that is sent eventually reaches every replica.
    fairness: { replicaMerges: { weak: ["r", "m"] } },

    liveness: {
      /** Eventually, every replica has seen every update. */
      converges: eventuallyAlways((s) => Replica.every((r) => s.replica[r].seen.size === s.made)),
    },

    witnesses: {
      /** Two replicas have each seen an update that the other has not. */
      concurrent: (s) =>
        Replica.some((one) =>
          Replica.some(
            (other) =>
              s.replica[one].seen.some((update) => !s.replica[other].seen.has(update)) &&
              s.replica[other].seen.some((update) => !s.replica[one].seen.has(update)),
          ),
        ),
      /** Every update reaches every replica. */
      allSeen: (s) => Replica.every((r) => s.replica[r].seen.size === constants.updates),
    },

    terminal: (s) => s.made === constants.updates,
  });
};
