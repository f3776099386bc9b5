// What the kit knows about the machines that come with it, and a program's own cannot declare. The
// facts are attached to functions, so that they last when a program spreads such a machine into its
// own, and end when it replaces the function.
import type { Tagged } from "./schema.ts";

const trustedReads = new WeakSet<object>();

/** Lets a read run on the state itself, because it is known not to edit it. */
export const trustRead = (read: object): void => void trustedReads.add(read);

export const isTrustedRead = (read: object): boolean => trustedReads.has(read);

/** Applies `trustRead` to all reads of a machine. */
export const trustReads = (machine: {
  readonly reads: readonly string[];
  readonly apply: Readonly<Record<string, object>>;
}): void => {
  for (const type of machine.reads) trustRead(machine.apply[type]);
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
