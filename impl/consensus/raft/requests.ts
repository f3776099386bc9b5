// Clients may ask any node: it passes their requests on to the leader, again when the leader changes.
import { SOON } from "../../kit/protocol.ts";
import type { AnyStateMachine } from "../../kit/replicated.ts";
import { plain } from "../../runtime/plain.ts";
import { answer } from "./answers.ts";
import { bundled, recordOf } from "./bundle.ts";
import { allIn, put, remove } from "./by-request.ts";
import { isForCluster } from "./cluster-words.ts";
import { lastIndex, type Requested } from "./log.ts";
import { replicate } from "./replication.ts";
import { answerTo, isForgotten } from "./sessions.ts";
import { type Asked, early, type RaftNode, type Taken, type Waiting } from "./state.ts";

/** Milliseconds after which a request is passed on again: the message, or the leader, may be lost. */
const AGAIN = [500, 1_000] as const;

/** A client asks this node. */
export const ask = (node: RaftNode, { request, command }: Asked): void => {
  const { state } = node;
  if (!state.asksAgain) node.expireIn({ type: "askAgain" }, AGAIN);
  state.asksAgain = true;
  const waiting = { request, command, first: state.leader, isLate: false };
  put(state.waiting, request, waiting);
  pass(node, waiting);
};

const pass = (node: RaftNode, asked: Waiting): void => {
  const { leader } = node.state;
  if (leader === null) return;
  asked.first ??= leader;
  const { request, command, first } = asked;
  node.send(leader, first === leader ? { type: "Ask", request, command } : { type: "Ask", request, command, first }, early);
};

/** There is another leader: it knows of none of them. */
export const askAll = (node: RaftNode): void => {
  for (const asked of allIn(node.state.waiting)) pass(node, asked);
};

export const askAgain = (node: RaftNode, machine: AnyStateMachine): void => {
  for (const { request, command } of allIn(node.state.waiting)) {
    const isWrite = !isRead(machine, command) && !isForCluster(machine, command);
    if (isWrite && isForgotten(node.state, request)) remove(node.state.waiting, request);
  }
  const waiting = allIn(node.state.waiting);
  for (const asked of waiting) {
    if (asked.isLate) pass(node, asked);
    asked.isLate = true;
  }
  node.state.asksAgain = waiting.length > 0;
  if (waiting.length > 0) node.expireIn({ type: "askAgain" }, AGAIN);
};

/** The leader is asked to change something, by itself or by another node. */
export const take = (node: RaftNode, { request, command, via }: Taken): void => {
  const { state } = node;
  const before = answerTo(state.answered, request);
  if (before !== undefined) return answer(node, via, request, before);
  // The next leader is asked as soon as it is known.
  if (state.transfer !== null) return;
  if (put(state.underWay, request, via)) gathered(node).push({ term: state.currentTerm, request, command });
};

const gathered = (node: RaftNode): Requested[] => {
  if (node.state.gathered === null) {
    node.state.gathered = [];
    node.expireIn({ type: "flush" }, SOON);
  }
  return node.state.gathered;
};

/** Entries in a record: so many of the longest requests fit. */
const RECORD = 64;

/** Requests that arrived together share their records and messages, and reads share a round. */
export const flush = (node: RaftNode): void => {
  const { state } = node;
  if (state.gathered === null) return;
  const entries = bundled(plain(state.gathered), node.config.batch);
  state.gathered = null;
  for (let at = 0; at < entries.length; at += RECORD)
    node.append(recordOf(lastIndex(state.log), entries.slice(at, at + RECORD)));
  replicate(node, (state.reads.at(-1)?.round ?? 0) > state.round);
};

/** A read needs no entry: it is answered once a majority has said that this node still leads. */
export const takeRead = (node: RaftNode, { request, command, via }: Taken): void => {
  const { state } = node;
  const index = Math.max(state.commitIndex, state.firstIndex);
  state.reads.push({ request, command, via, round: state.round + 1, index });
  gathered(node);
};

export const isRead = (machine: AnyStateMachine, { type }: { readonly type: string }): boolean =>
  machine.reads.includes(type) || (type === "members" && !(type in machine.commands));
