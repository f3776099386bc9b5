// Facts about a machine that its declaration does not state, mostly about the built-in ones. The
// facts are attached to functions, so that they last when a program spreads such a machine into its
// own, and end when it replaces the function.
import type { Tagged } from "./schema.ts";

const trustedReads = new WeakSet<object>();

/** Lets a read run on the state itself, because it is known not to edit it. */
export const trustRead = (read: object): void => void trustedReads.add(read);

export const isTrustedRead = (read: object): boolean => trustedReads.has(read);

interface ReadingMachine {
  readonly reads: readonly string[];
  readonly apply: Readonly<Record<string, object>>;
}

/** Like `trustReads`, for a machine of this package. Alarms do not cast doubt on its reads. */
export const trustBuiltInReads = (machine: ReadingMachine): void => {
  for (const type of machine.reads) trustRead(machine.apply[type]);
};

const readsTrustedByProgram = new WeakSet<object>();

/** Whether the program has called `trustReads` for any read of this machine. */
export const usesTrustReads = ({ reads, apply }: ReadingMachine): boolean =>
  reads.some((type) => readsTrustedByProgram.has(apply[type]));

/**
 * Runs all reads of a machine on the state itself, which makes scans as fast as in a write. Call it
 * only if no read edits the state, even by `sort()`: an edit would make one node differ from the
 * others.
 */
export const trustReads = (machine: {
  readonly reads: readonly string[];
  readonly apply: Readonly<Record<string, object>>;
}): void => {
  trustBuiltInReads(machine);
  for (const type of machine.reads) readsTrustedByProgram.add(machine.apply[type]);
};

/** Describes a machine whose requests wait for changes to keys, some of which come with time. */
export interface WatchSupport<S, Command> {
  /** Returns the prefix of the keys that a waiting command follows. */
  getPrefix(command: Command): string;
  /**
   * Returns a function that lists the keys which have changed since its last call. It returns "all"
   * if every waiting command must be checked.
   */
  followChanges(): (state: S) => readonly string[] | "all";
  /** Returns a write that the leader should log, if keys have expired by `now`. */
  findDueWrite(state: S, now: number): Tagged | undefined;
}

const watchSupport = new WeakMap<object, WatchSupport<unknown, Tagged>>();

interface WaitingMachine {
  readonly shouldWait?: object;
}

export const addWatchSupport = <S, Command extends Tagged>(
  { shouldWait }: WaitingMachine,
  support: WatchSupport<S, Command>,
): void => void watchSupport.set(shouldWait as object, support as WatchSupport<unknown, Tagged>);

export const findWatchSupport = ({
  shouldWait,
}: WaitingMachine): WatchSupport<unknown, Tagged> | undefined =>
  shouldWait && watchSupport.get(shouldWait);
