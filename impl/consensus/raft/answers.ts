// Answers find their way to the client, through the node that it asked. The log remembers them, so that a request which comes twice is
// done once, whoever leads.
import { thawed } from "../../kit/copied.ts";
import { dictionary } from "../../kit/fields.ts";
import type { RequestId } from "../../kit/protocol.ts";
import { type AnyStateMachine, resultOf } from "../../kit/replicated.ts";
import type { Tagged } from "../../kit/schema.ts";
import { remove } from "./by-request.ts";
import { answerTo, isForgotten, makeRoom, remember } from "./sessions.ts";
import { early, type RaftNode, type RaftState } from "./state.ts";

export const nameOf = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** Tells the client, through the node that it asked. */
export const answer = (node: RaftNode, via: string, request: RequestId, result: Tagged): void => {
  if (via === node.self) told(node, request, result);
  else node.send(via, { type: "Answer", request, result }, early);
};

export const told = (node: RaftNode, request: RequestId, result: Tagged): void => {
  if (remove(node.state.waiting, request) !== undefined) node.reply(request, result as never, early);
};

/** A change of the members is in the log: whoever asks for it again need not begin it anew. */
export const begun = ({ answered }: Pick<RaftState, "answered">, { session, seq }: RequestId): void => {
  answered[session] ??= dictionary();
  answered[session][seq] = { type: "begun" };
};

/** Does what an entry says, once, and gives the answer, unless that is forgotten. */
export const applied = (
  state: Pick<RaftState, "machine" | "answered">,
  machine: AnyStateMachine,
  request: RequestId,
  command: Tagged,
  copy: (command: Tagged) => Tagged = thawed,
): Tagged | undefined => {
  if (isForgotten(state, request)) return undefined;
  const { answered } = state;
  answered[request.session] ??= dictionary();
  const before = answerTo(answered, request);
  // The state machine may keep what it is given, and edit it. It may also answer with a part of its state, which changes later.
  const result = before ?? thawed(resultOf(machine, state.machine, copy(command)));
  makeRoom(answered, request, before === undefined);
  if (before === undefined) remember(answered, request, result);
  return result;
};
