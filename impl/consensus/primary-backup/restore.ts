// `quorate backup` for this protocol, and the first state of a cluster that is restored from one.
import type { BackupHandlers } from "../../kit/protocol.ts";
import { BackupError } from "../../runtime/backup-error.ts";
import { isServingPrimary } from "./operations.ts";
import { getViewServerState, type ServerNode, type ServerState, viewGroup } from "./schema.ts";

export const backupHandlers: BackupHandlers<ServerNode, ServerState> = {
  leader: (state) => getViewServerState(state).view.primary,
  progress: (state) =>
    isServingPrimary(state)
      ? [{ term: state.view.number, last: state.done, committed: state.done }]
      : undefined,
  requireData: (records, node) => {
    let view: ServerState["view"] | undefined;
    for (const record of records) if ("view" in record) view = record.view as ServerState["view"];
    if (view?.primary !== node && view?.backup !== node)
      throw new BackupError(
        `node ${node} was a spare, which does not hold the data. Back up the primary or its backup`,
      );
  },
  rank: ({ view, done }) => ({ "": { term: view.number, order: [view.number, done] } }),
  restore: ({ state, config, self }) => {
    // All new nodes have the same data, so the first view may name any of them.
    state.views = viewGroup.initial(config, self);
    state.view = { number: 0, primary: null, backup: null };
    return state.done;
  },
};
