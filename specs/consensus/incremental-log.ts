/**
 * The form of replicated-log.ts that follows long runs. It has the same states, but a step costs only as much as it changes,
 * and a replica may report each command that it applies without knowing when it was committed.
 *
 * Source:     As for replicated-log.ts.
 * Simplified: As for replicated-log.ts.
 */
import { type Domain, type Fields, type Id, listOf, mapOf, optional, range, type Spec, spec } from "../language/index.ts";

/** The action that this form adds. */
export interface ApplyEntry {
  applyEntry: { r: Id<"replica">; index: number; command: number };
}

interface Sizes {
  readonly Replica: Domain<Id<"replica">>;
  readonly entries: number;
  readonly commands: number;
}

/** Replaces the actions of the plain form that copy the log, and adds `applyEntry`. */
export const makeIncremental = <S extends Fields, A, P extends string>(
  plain: Spec<S, A, P>,
  { Replica, entries, commands }: Sizes,
): Spec<S, A & ApplyEntry, P> => {
  const Length = range(0, entries);
  const Command = range(0, commands - 1);
  const Log = listOf(Command, { atMost: entries });
  const { actions } = spec({
    name: plain.name,
    state: { log: Log, applied: mapOf(Replica, Log) },
    init: { log: [], applied: [] },
    actions: {
      commit: {
        params: { batch: Log, appliedBy: optional(Replica) },
        guard: { room: (s, { batch }) => s.log.length + batch.length <= entries },
        effect: (s, { batch, appliedBy }) => {
          for (const command of batch) s.log.push(command);
          if (appliedBy !== null) resizePrefix(s.applied[appliedBy], s.log, s.log.length);
        },
      },
      apply: {
        params: { r: Replica, length: Length },
        guard: { committed: (s, { length }) => length <= s.log.length },
        effect: (s, { r, length }) => resizePrefix(s.applied[r], s.log, length),
      },
      /** A replica applies its next command. The first replica to reach an index shows what was committed there. */
      applyEntry: {
        params: { r: Replica, index: Length, command: Command },
        guard: {
          next: (s, { r, index }) => index === s.applied[r].length + 1,
          agrees: (s, { index, command }) => index > s.log.length || s.log[index - 1] === command,
        },
        effect: (s, { r, index, command }) => {
          if (index > s.log.length) s.log.push(command);
          s.applied[r].push(command);
        },
      },
    },
  });
  return { ...plain, actions: { ...plain.actions, ...actions } } as Spec<S, A & ApplyEntry, P>;
};

/** Makes a prefix of the log shorter or longer, without copying the part that stays. */
const resizePrefix = (prefix: number[], log: readonly number[], length: number): void => {
  if (length < prefix.length) prefix.length = length;
  while (prefix.length < length) prefix.push(log[prefix.length]);
};
