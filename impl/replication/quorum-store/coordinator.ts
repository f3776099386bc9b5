// A coordinator: it asks R replicas what they hold, has W of them store a copy where one is to be stored, and answers the client.

import { EARLY } from "../../kit/protocol.ts";
import { setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { NodeId } from "../../runtime/core.ts";
import {
  type Copy,
  compareVersions,
  createCopy,
  getCopyValue,
  getStored,
  isNewer,
  maxVersion,
  type Version,
} from "./copies.ts";
import {
  copyOperation,
  createOperation,
  finishOperation,
  operationTimer,
  removeOperation,
  saveOperation,
  sendPhase,
  startPhase,
  startStoring,
} from "./operations.ts";
import { getRules, type StoreNode } from "./protocol.ts";
import type { Delete, KeyRequest, Message, Put, Result } from "./schema.ts";
import type { Answer, Operation } from "./state.ts";
import { createWrite, findWrite, hashCommand, type Write, withWrite } from "./writes.ts";

export { beginOperation as begin } from "./operations.ts";

type Reply = Extract<Message, { type: "Answer" | "Stored" }>;

/** A write that was begun before, and is not known to be stored: it goes on with the version that it has. */
export const resumeWrite = (
  node: StoreNode,
  request: KeyRequest,
  command: Put | Delete,
  { version, lsn }: Write,
): void => {
  const copy = createCopy(version, getWrittenValue(command));
  if (findBlockingPromise(node, command.key, copy)) node.reply(request, OUTBID, EARLY);
  else startStoring(node, createOperation(node, request), copy, [], getRules(node).storeAfter(lsn));
};

const OUTBID: Result = {
  type: "unknown",
  why: "the key was changed through another node at the same time",
};

/**
 * The promise that keeps this node from holding the copy. Then it sends the copy to nobody: a replica that lost its disk learns from
 * the coordinators what was done with its answers.
 */
const findBlockingPromise = (node: StoreNode, key: string, copy: Copy): Version | undefined => {
  const held = getStored(node.state.copies, key);
  return held && getRules(node).bars(held.promised, copy.version) && isNewer(copy, held.copy)
    ? held.promised
    : undefined;
};

const storeUnlessBlocked = (
  node: StoreNode,
  operation: Operation,
  copy: Copy,
  holders: readonly NodeId[],
): void => {
  const bar = findBlockingPromise(node, operation.command.key, copy);
  if (bar === undefined) startStoring(node, operation, copy, holders, 0);
  else backOff(node, { ...operation, outbid: { by: [node.self], counter: bar.counter } });
};

const getWrittenValue = (command: Put | Delete): string | null =>
  command.type === "put" ? command.value : null;

/** Replies that nobody waits for any more are ignored: of a phase that has ended, of an earlier life, or heard before. */
export const onReply = (node: StoreNode, from: NodeId, message: Reply): void => {
  const { state } = node;
  const { operations } = node.state;
  const rules = getRules(node);
  const operation = operations[message.op.number];
  if (!operation || operation.beginsAnew || !rules.isToThisStart(message.op, state.start)) return;
  if (message.type === "Answer" && message.outbid) return onOutbid(node, operation, from, message);
  if (!rules.awaits(operation.phase, message.type)) return;
  if (message.type === "Stored") return onStored(node, operation, from);
  const { copy, promised } = message;
  // An earlier release, which does not know of claims.
  if (operation.claim && !promised) return;
  onAnswer(node, operation, promised ? { from, copy, promised } : { from, copy });
};

const onAnswer = (node: StoreNode, before: Operation, answer: Answer): void => {
  const rules = getRules(node);
  const heard = before.answers.map(({ from }) => from);
  if (!rules.isNew(answer.from, heard)) return;
  const operation = copyOperation(before);
  operation.answers = [...before.answers, answer];
  if (!rules.readQuorum(operation.answers, operation.r)) return saveOperation(node, operation);
  const newest = rules.newest(operation.answers, rules.newer);
  const { command, claim } = operation;
  if (claim) continueClaim(node, operation, newest, claim);
  else if (command.type === "put" || command.type === "delete")
    continueWrite(node, operation, newest, command);
  else continueRead(node, operation, newest);
};

/** The version is chosen once: whoever asks for the same write again, be it after a restart, gets the same one. */
const continueWrite = (
  node: StoreNode,
  operation: Operation,
  newest: Copy | null,
  command: Put | Delete,
): void => {
  const { state, self } = node;
  const rules = getRules(node);
  const { session, seq, number } = operation;
  const known = maxVersion(newest?.version, getStored(node.state.copies, command.key)?.promised);
  const promised = operation.answers.reduce(
    (latest, one) => maxVersion(latest, one.promised),
    known,
  );
  const latest = promised === undefined ? null : { version: promised, value: "" };
  const version = rules.nextVersion(latest, { node: self, start: state.start, operation: number });
  const lsn = node.append({ type: "Write", session, seq, version, digest: hashCommand(command) });
  startStoring(
    node,
    operation,
    createCopy(version, getWrittenValue(command)),
    [],
    rules.storeAfter(lsn),
  );
};

/** A value that stays is written too: a minority may hold it alone, and nobody may be told what could still be lost. */
const continueClaim = (
  node: StoreNode,
  operation: Operation,
  newest: Copy | null,
  claim: Version,
): void => {
  const { command } = operation;
  const current = getCopyValue(newest);
  const changes = command.type === "cas" && current === command.expected;
  storeUnlessBlocked(
    node,
    { ...operation, changes },
    createCopy(claim, changes ? command.value : current),
    [],
  );
};

const continueRead = (node: StoreNode, operation: Operation, newest: Copy | null): void => {
  const { config } = node;
  const rules = getRules(node);
  const { command } = operation;
  if (command.type !== "get") return;
  const holders = operation.answers
    .filter(
      ({ copy }) =>
        copy !== null && newest !== null && compareVersions(copy.version, newest.version) === 0,
    )
    .map(({ from }) => from);
  const writesBack = command.writeBack ?? config.writeBack;
  if (newest !== null && writesBack && rules.writeBackNeeded(holders, operation.w)) {
    return storeUnlessBlocked(node, operation, newest, holders);
  }
  finishOperation(node, operation, toValueResult(newest));
  if (newest === null || !(command.readRepair ?? config.readRepair)) return;
  const others = config.nodes.filter((node) => !holders.includes(node));
  for (const peer of others)
    node.send(peer, { type: "Repair", key: command.key, copy: newest }, EARLY);
};

const toValueResult = (copy: Copy | null): Result =>
  copy === null || copy.deleted
    ? { type: "value", value: null, version: null }
    : { type: "value", value: copy.value, version: copy.version };

const onStored = (node: StoreNode, before: Operation, from: NodeId): void => {
  const rules = getRules(node);
  if (!rules.isNew(from, before.stored)) return;
  const operation = copyOperation(before);
  operation.stored = [...before.stored, from];
  if (!rules.writeQuorum(operation.stored, operation.w)) return saveOperation(node, operation);
  const { copy } = operation;
  if (operation.command.type === "get" || copy === null)
    return finishOperation(node, operation, toValueResult(copy));
  if (operation.changes === false)
    return finishOperation(node, operation, { type: "different", value: getCopyValue(copy) });
  const known = findWrite(node.state.writes, operation);
  if (known)
    node.state.writes = withWrite(
      node.state.writes,
      createWrite(known, known.lsn, true),
      node.config.limits.writes,
      setValueCopyOnWrite,
    );
  finishOperation(node, operation, { type: "written", version: copy.version });
};

/** The operation's time is up: it is tried again, or given up. */
export const onTimeout = (node: StoreNode, number: number): void => {
  const operation = node.state.operations[number];
  if (!operation) return;
  if (operation.beginsAnew) return restartOperation(node, operation);
  if (operation.tries > 0) return sendPhase(node, { ...operation, tries: operation.tries - 1 });
  const { phase, answers, stored, command, r, w } = operation;
  const [had, needed, did] =
    phase === "asking" ? [answers.length, r, "answered"] : [stored.length, w, "stored the copy"];
  const why = `${had} of the ${needed} replicas that are needed ${did} in time`;
  finishOperation(node, operation, { type: getRules(node).givenUp(command.type, phase), why });
};

/** Replicas have promised another coordinator to take nothing older than what it is about to write. */
const onOutbid = (
  node: StoreNode,
  before: Operation,
  from: NodeId,
  { outbid, promised }: Extract<Message, { type: "Answer" }>,
): void => {
  const { config } = node;
  const isAsking = before.phase === "asking";
  if (outbid !== (isAsking ? "claim" : "store")) return;
  const by = [...new Set([...(before.outbid?.by ?? []), from])];
  const operation = {
    ...before,
    outbid: { by, counter: Math.max(before.outbid?.counter ?? 0, promised?.counter ?? 0) },
  };
  if (config.nodes.length - by.length >= (isAsking ? operation.r : operation.w))
    return saveOperation(node, operation);
  // The value may have been read where it was stored, and changed again since. To write it once more could undo that.
  if (!isAsking && operation.command.type !== "get" && operation.changes !== false)
    return finishOperation(node, operation, OUTBID);
  backOff(node, operation);
};

const backOff = (node: StoreNode, operation: Operation): void => {
  const { attempts = 0 } = operation;
  if (attempts === MAX_ATTEMPTS)
    return finishOperation(node, operation, {
      type: "unavailable",
      why: "the key is being changed through other nodes all the time",
    });
  saveOperation(node, { ...operation, beginsAnew: true });
  const least = 5 * 2 ** attempts;
  node.expireIn(operationTimer(operation), [least, 4 * least]);
};

/**
 * Coordinators that began again at once could keep each other from ever finishing; so each waits twice as long as the time before,
 * and gives up after some seconds.
 */
const MAX_ATTEMPTS = 9;

/** A read finds the outcome of a change that is under way. One that was never finished is in its way for longer, and then it claims. */
const READ_ATTEMPTS_BEFORE_CLAIM = 3;

/** Under a number of its own, so that answers to the last attempt do not count. */
const restartOperation = (node: StoreNode, operation: Operation): void => {
  const { attempts = 0, command, outbid } = operation;
  removeOperation(node, operation);
  const isPatient = command.type === "get" && attempts < READ_ATTEMPTS_BEFORE_CLAIM;
  startPhase(
    node,
    { ...createOperation(node, operation), attempts: attempts + 1 },
    isPatient ? 0 : outbid?.counter,
  );
};

/** A replica that lost its disk has forgotten what it held and promised: its answers and acknowledgments count no more. */
export const discardRepliesFrom = (node: StoreNode, from: NodeId): void => {
  for (const operation of Object.values(node.state.operations)) {
    const answers = operation.answers.filter((answer) => answer.from !== from);
    saveOperation(node, {
      ...operation,
      answers,
      stored: operation.stored.filter((node) => node !== from),
    });
  }
};
