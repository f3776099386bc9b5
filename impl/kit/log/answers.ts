// Applies the commands of a replicated log. The results are remembered, so a request that arrives twice runs only once.
import { deepCopy } from "../copied.ts";
import { dictionary } from "../fields.ts";
import type { RequestId } from "../protocol.ts";
import { type AnyStateMachine, applyCommand } from "../replicated.ts";
import type { Tagged } from "../schema.ts";
import {
  evictOldResults,
  findResult,
  isForgotten,
  type SessionTable,
  storeResult,
} from "./sessions.ts";

/** The key of a request in a table. */
export const requestKey = ({ session, seq }: RequestId): string => `${seq} ${session}`;

/** Does what an entry says, once, and gives the answer, unless that is forgotten. */
export const applyOnce = (
  state: { machine: unknown; answered: SessionTable },
  machine: AnyStateMachine,
  request: RequestId,
  command: Tagged,
  copy: (command: Tagged) => Tagged = deepCopy,
): Tagged | undefined => {
  if (isForgotten(state, request)) return undefined;
  const { answered } = state;
  answered[request.session] ??= dictionary();
  const before = findResult(answered, request);
  // The state machine may keep what it is given, and edit it. It may also answer with a part of its state, which changes later.
  const result = before ?? deepCopy(applyCommand(machine, state.machine, copy(command)));
  evictOldResults(answered, request, before === undefined);
  if (before === undefined) storeResult(answered, request, result);
  return result;
};
