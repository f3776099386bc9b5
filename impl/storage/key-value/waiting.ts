// The node's side of `watch`: decides how long a poll waits, and which writes concern it. It also
// lets keys expire while nobody writes.
import type { WatchSupport } from "../../kit/built-in-machines.ts";
import { type ChangeHistory, type Cursor, isBefore } from "./change-history.ts";
import { getCursor, getHistory, getTime, hasExpired, type Store } from "./store.ts";
import { ADVANCE_TIME } from "./watch.ts";

interface WatchCommand {
  readonly type: "watch";
  readonly prefix: string;
  readonly cursor?: Cursor | undefined;
  readonly now?: number | undefined;
}

/** Whether a poll has nothing to report, and no reason to move its cursor on. */
export const shouldWatchWait = (store: Store, { prefix, cursor, now }: WatchCommand): boolean => {
  if (cursor === undefined || hasExpired(store, getTime(store, now))) return false;
  if (!isBefore(cursor, getCursor(store))) return true;
  const history = getHistory(store);
  return !isBefore(cursor, history.milestone) && history.read(cursor, prefix).changes.length === 0;
};

export const watchSupport: WatchSupport<Store, WatchCommand> = {
  getPrefix: ({ prefix }) => prefix,
  followChanges: () => {
    let last: { readonly history: ChangeHistory; readonly cursor: Cursor } | undefined;
    return (store) => {
      const before = last;
      const history = getHistory(store);
      last = { history, cursor: getCursor(store) };
      // A store that was loaded from a snapshot has a new history.
      return before?.history !== history || isBefore(before.cursor, history.milestone)
        ? "all"
        : history.listKeys(before.cursor);
    };
  },
  findDueWrite: (store, now) =>
    now > getTime(store) && hasExpired(store, now) ? ADVANCE_TIME : undefined,
};
