// Applies the commands of a replicated log. The results are remembered, so a request that arrives twice runs only once.
import { thawed } from "../copied.ts";
import { dictionary } from "../fields.ts";
import type { RequestId } from "../protocol.ts";
import { type AnyStateMachine, resultOf } from "../replicated.ts";
import type { Tagged } from "../schema.ts";
import { type Answered, answerTo, isForgotten, makeRoom, remember } from "./sessions.ts";

/** The key of a request in a table. */
export const nameOf = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** Does what an entry says, once, and gives the answer, unless that is forgotten. */
export const applied = (
  state: { machine: unknown; answered: Answered },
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
