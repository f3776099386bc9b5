// Serves clients. Commands are forwarded to the leader, and a node answers its own clients once it
// has applied their commands. Reads with a weak read concern are answered locally.

import { createDraft } from "immer";
import { createForwarder, type PendingRequest, waitingByName } from "../../kit/log/forwarding.ts";
import { entriesFrom } from "../../kit/log/log.ts";
import { applyOnce } from "../../kit/log/sessions.ts";
import type { Replica } from "../../kit/machine/replica.ts";
import { isReadCommand, runUnloggedRead, toLoggedCommand } from "../../kit/machine/versions.ts";
import type { RequestId } from "../../kit/protocol.ts";
import { createRefusal } from "../../kit/refusals.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { deepCopy } from "../../kit/values.ts";
import { undraft } from "../../runtime/plain-data.ts";
import type { LeaderFollowerNode, LeaderFollowerState } from "./schema.ts";

const forwarder = createForwarder<LeaderFollowerNode, PendingRequest>({
  ...waitingByName,
  send: (node, leader, { request, command }) =>
    node.send(leader, { type: "Ask", request, command }),
});

/** Takes a request from one of this node's clients. */
export const submitRequest = (
  node: LeaderFollowerNode,
  request: RequestId,
  command: Tagged,
): void => {
  const { state } = node;
  const cachedResult = state.answered[request.session]?.[request.seq];
  if (cachedResult !== undefined) return node.reply(request, cachedResult as never);
  // Restart the timer when nothing else waits, so that this request gets a whole interval.
  state.asksAgain = Object.keys(state.waiting).length > 0;
  forwarder.submit(node, { request, command });
};

/** Sends all pending requests to a new leader. */
export const resendRequests: (node: LeaderFollowerNode) => void = forwarder.resendAll;

/** Handles the retry timer. */
export const retryRequests: (node: LeaderFollowerNode) => void = forwarder.retry;

/**
 * Serves a read according to its read concern. This node answers `local` and `majority` reads
 * itself, even while there is no leader.
 *
 * Source: MongoDB manual, "Read Concern".
 * Spec:   specs/replication/consistency-levels/read-concerns.ts. Its write concerns "1" and
 *         "majority" are the modes `async` and `majority`.
 */
export const serveRead = (
  node: LeaderFollowerNode,
  machine: AnyStateMachine,
  read: Tagged & { readonly readConcern?: string },
  request: RequestId,
): void => {
  const { readConcern, ...fields } = read;
  const command = toLoggedCommand(machine, fields);
  const { state, config } = node;
  if (readConcern === undefined) return submitRequest(node, request, command);
  if (readConcern !== "local" && state.copies <= config.nodes.length / 2) {
    const why = `readConcern: ${readConcern} needs writes on a majority, but the mode ${config.mode} waits for ${state.copies} of ${config.nodes.length} nodes; use local, or the mode majority`;
    return node.reply(request, createRefusal(machine.results, why) as never);
  }
  if (readConcern === "linearizable") return submitRequest(node, request, command);
  const visible = readConcern === "local" ? previewUncommitted(state, machine) : state;
  node.reply(request, deepCopy(runUnloggedRead(visible, machine, command)) as never);
};

/**
 * Returns the state after all log entries. Uncommitted entries may still be dropped, so they are
 * applied to a draft.
 */
const previewUncommitted = (state: LeaderFollowerState, machine: AnyStateMachine): Replica => {
  const requests = entriesFrom(state.log, state.committed + 1).flatMap(({ request, command }) =>
    request === undefined || command === undefined ? [] : [{ request, command }],
  );
  const lastWrite = requests.findLastIndex(({ command }) => !isReadCommand(machine, command));
  if (lastWrite === -1) return state;
  const draft = createDraft({ machine: undraft(state.machine), answered: undraft(state.answered) });
  // A logged read changes the sessions, which decide whether a later write runs.
  for (const { request, command } of requests.slice(0, lastWrite + 1))
    applyOnce(draft, machine, request, command);
  return draft;
};
