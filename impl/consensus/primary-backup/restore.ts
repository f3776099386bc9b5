// `quorate backup` for this protocol, and the first state of a cluster that is restored from one.
import type { BackupHandlers } from "../../kit/protocol.ts";
import { BackupError } from "../../runtime/backup-error.ts";
import { isServingPrimary } from "./operations.ts";
import { getViewServerState, type ServerNode, type ServerState, viewGroup } from "./schema.ts";

/** What a node's records say about its time as the primary or the backup. */
interface ServiceHistory {
  /** Whether it had neither role in its last view. */
  isSpare: boolean;
  /** The last view in which it had one. It is 0 if a checkpoint has replaced those records. */
  lastServedView: number;
  /** Whether its state reflects any operation. */
  hasData: boolean;
}

interface StoredRecord {
  readonly type: string;
  readonly view?: ServerState["view"];
  readonly snapshot?: { readonly done: number };
}

const readServiceHistory = (records: Iterable<StoredRecord>, node: string): ServiceHistory => {
  const history: ServiceHistory = { isSpare: true, lastServedView: 0, hasData: false };
  for (const { type, view, snapshot } of records) {
    if (type === "Operation" || (snapshot?.done ?? 0) > 0) history.hasData = true;
    // A restored cluster numbers its views from the start.
    if (type === "$restored") history.lastServedView = 0;
    if (view === undefined) continue;
    history.isSpare = view.primary !== node && view.backup !== node;
    if (!history.isSpare) history.lastServedView = view.number;
  }
  return history;
};

const describeSpare = (node: string): string =>
  `${node} was a spare when it stopped, so it lacks every write since it last was the primary or the backup. If the folder of either has survived, use that`;

export const backupHandlers: BackupHandlers<ServerNode, ServerState> = {
  leader: (state) => getViewServerState(state).view.primary,
  progress: (state) =>
    isServingPrimary(state)
      ? [{ term: state.view.number, last: state.done, committed: state.done }]
      : undefined,
  requireData: (records, node) => {
    const { isSpare, hasData } = readServiceHistory(records, node);
    if (isSpare && !hasData)
      throw new BackupError(
        `node ${node} was a spare, which does not hold the data. Back up the primary or its backup`,
      );
  },
  checkRecords: (records, node) =>
    readServiceHistory(records, node).isSpare ? describeSpare(node) : undefined,
  rank: ({ view, done }, { node }, records) => {
    const history = records && readServiceHistory(records, node);
    if (!history?.isSpare) return { "": { term: view.number, order: [view.number, done] } };
    // A spare keeps entering new views without their data, so its own could outrank a real holder.
    const term = history.lastServedView;
    return { "": { term, order: [term, done], warning: `${describeSpare(node)}.` } };
  },
  restore: ({ state, config, self }) => {
    // All new nodes have the same data, so the first view may name any of them.
    state.views = viewGroup.initial(config, self);
    state.view = { number: 0, primary: null, backup: null };
    return state.done;
  },
};
