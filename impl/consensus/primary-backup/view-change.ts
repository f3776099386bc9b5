// View changes: entering a new view, and transferring state to the backup.
import { dictionary } from "../../kit/fields.ts";
import { type AnyNode, GroupNode, ownSession } from "../../kit/groups.ts";
import type { Tagged } from "../../kit/schema.ts";
import { resendRequests, resendToBackup } from "./operations.ts";
import { getViewServerState, type ServerNode, type ServerState, viewGroup } from "./schema.ts";
import type { View } from "./view-server.ts";

/** Wraps the node for the handlers of the embedded Raft group. */
export const asViewGroupNode = (node: ServerNode): never =>
  new GroupNode(node as unknown as AnyNode, node.state.views, "views", 0) as never;

/** The request id changes only with the commit index, so repeated calls run only once. */
export const submitToViewServer = (node: ServerNode, command: Tagged): void => {
  const request = { session: ownSession(node.self), seq: node.state.views.commitIndex };
  const { serve } = viewGroup;
  if (typeof serve === "function") serve(asViewGroupNode(node), command as never, request);
};

/** Drops the operations that were forwarded in an earlier view. Their senders will retry. */
export const resetForView = (state: ServerState): void => {
  const { view, self, done } = state;
  state.isRestarted = false;
  state.isReady = view.primary === self && view.backup === null;
  state.forwarded = {};
  state.numbers = dictionary();
  state.resentUpTo = null;
  state.next = done + 1;
  delete state.backupSilence;
  delete state.majoritySilence;
};

/** Enters the view server's latest view. A backup waits to get it with the primary's state. */
export const observeView = (node: ServerNode): void => {
  const { state, self } = node;
  const { view, isAcknowledged } = getViewServerState(state);
  if (view.number > state.view.number && view.backup !== self) {
    node.append({ type: "View", view: { ...view } });
    resetForView(state);
    advancePrimary(node);
  }
  if (!isAcknowledged || view.number === state.known) return;
  state.known = view.number;
  resendRequests(node);
};

/** Takes the primary's next step: renew the view, transfer state, acknowledge, or resend. */
export const advancePrimary = (node: ServerNode): void => {
  const { state, self } = node;
  const { view, isAcknowledged } = getViewServerState(state);
  const { number, backup } = state.view;
  if (state.view.primary !== self || number !== view.number) return;
  if (state.isRestarted) submitToViewServer(node, { type: "renew", number } as Tagged);
  else if (!state.isReady && backup !== null) node.send(backup, { type: "NewView", number });
  else if (!isAcknowledged) submitToViewServer(node, { type: "acknowledge", number } as Tagged);
  else resendToBackup(node);
};

interface StateTransfer {
  readonly view: View;
  readonly snapshot: {
    readonly done: number;
    readonly machine: unknown;
    readonly answered: unknown;
  };
}

/** Installs the state only once per view, or a late duplicate would undo later operations. */
export const installState = (
  node: ServerNode,
  { view, snapshot }: StateTransfer,
  from: string,
): void => {
  const { state } = node;
  if (view.number > state.view.number) {
    node.append({ type: "State", view, snapshot });
    resetForView(state);
  }
  if (view.number === state.view.number) node.send(from, { type: "HasState", number: view.number });
};
