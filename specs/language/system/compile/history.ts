// Remembers messages and replies for the properties. `history` has those that have left their node, and `waiting` the replies
// that `until` still holds back.
import { oneOf } from "../../types/domain.ts";
import { record, setOf } from "../../types/state.ts";
import { rejectUnknownMembers } from "../../unknown-members.ts";
import { createContext } from "../context.ts";
import type { Named, NodeKind, Untyped } from "../definition.ts";
import { type Compilation, getNodeState } from "./layout.ts";
import { getMessageFields } from "./network.ts";

const MAX_REMEMBERED = 8;

/** Returns the fields of each ghost variable. */
export const buildHistoryFields = ({ system, types, remembered }: Compilation): Named<Named> => {
  const [history, waiting]: Record<string, Untyped>[] = [{}, {}];
  const remember = (fields: Untyped) => setOf(record(fields), { atMost: MAX_REMEMBERED });
  for (const type of Object.keys(system.messages))
    history[type] = remember({ type: oneOf(type), ...getMessageFields(system.messages[type], types) });
  for (const kind of system.kinds) {
    for (const [name, { args, reply, until }] of Object.entries(kind.requests)) {
      history[name] = remember({ node: types.getIdType(kind), ...types.translateAll({ ...args, ...reply }) });
      if (until !== undefined && remembered.includes(name)) waiting[name] = history[name];
    }
  }
  const listed = Object.fromEntries(remembered.map((name) => [name, history[name]]));
  rejectUnknownMembers(`${system.name}.history`, listed, Object.keys(history));
  return { history: listed, waiting };
};

const listHeldRequests = ({ remembered }: Compilation, kind: NodeKind): string[] =>
  remembered.filter((name) => kind.requests[name]?.until !== undefined);

/** Moves the replies whose `until` has come true into the history. */
export const releaseReplies = (compilation: Compilation, s: Untyped, kind: NodeKind, id: Untyped): void => {
  for (const name of listHeldRequests(compilation, kind)) {
    const me = createContext(compilation.system, kind, id, getNodeState(s, kind, id));
    for (const call of s.waiting[name]) {
      if (call.node !== id || !kind.requests[name].until(me, call)) continue;
      s.waiting[name].remove(call);
      s.history[name].add(call);
    }
  }
};

/** A node that restarts never sends the replies that it held back. */
export const dropHeldReplies = (compilation: Compilation, s: Untyped, kind: NodeKind, id: Untyped): void => {
  for (const name of listHeldRequests(compilation, kind))
    for (const call of s.waiting[name]) if (call.node === id) s.waiting[name].remove(call);
};
