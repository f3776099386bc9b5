// How a server comes into a view, and what it does for the next.
import { dictionary } from "../../kit/fields.ts";
import { type AnyNode, GroupNode, ownSession } from "../../kit/groups.ts";
import type { Tagged } from "../../kit/schema.ts";
import { resendRequests, resendToBackup } from "./operations.ts";
import { getViewServerState, type ServerNode, type ServerState, viewGroup } from "./schema.ts";
import { nextView, type View } from "./view-server.ts";

/** The node as its member of the view group sees it. */
export const asViewGroupNode = (node: ServerNode): never =>
  new GroupNode(node as unknown as AnyNode, node.state.views, "views", 0) as never;

/** As long as nothing has changed, it is the same request: the view server does it once. */
const submitToViewServer = (node: ServerNode, command: Tagged): void => {
  const request = { session: ownSession(node.self), seq: node.state.views.commitIndex };
  const { serve } = viewGroup;
  if (typeof serve === "function") serve(asViewGroupNode(node), command as never, request);
};

/** What was forwarded in an earlier view is not done. Whoever waits for it asks again. */
export const resetForView = (state: ServerState): void => {
  const { view, self, done } = state;
  state.isRestarted = false;
  state.isReady = view.primary === self && view.backup === null;
  state.forwarded = {};
  state.numbers = dictionary();
  state.next = done + 1;
};

/** The view group may have gone on. A backup waits for its primary, who gives it the view with the state. */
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

/** Does what the primary of a new view still has to do. */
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

/** The leader of the view group hears from all nodes. It tells the view server who is up, if that calls for another view. */
export const detectFailures = (node: ServerNode): void => {
  const { state, config, self } = node;
  const { role, peers } = state.views;
  if (role !== "leader") return;
  const isUp = (id: string) =>
    id === self || (peers[id]?.silence ?? 0) * config.heartbeat[0] <= config.election[1];
  const up = config.nodes.filter(isUp);
  const views = getViewServerState(state);
  if (nextView(views, up) !== null)
    submitToViewServer(node, { type: "change", number: views.view.number, up } as Tagged);
};

interface StateTransfer {
  readonly view: View;
  readonly snapshot: {
    readonly done: number;
    readonly machine: unknown;
    readonly answered: unknown;
  };
}

/** Once in each view, or a late message would undo what was done since. */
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
