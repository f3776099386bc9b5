// Declares the guarantees of Raft while there are no faults. They also hold through transfers of
// leadership and changes of members.

import type { CalmOf } from "../../../kit/conformance/calm.mapping.ts";
import { lastIndex, termAt } from "../../../kit/log/log.ts";
import type { Protocol } from "../../../kit/protocol.ts";
import type { Tagged } from "../../../kit/schema.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Call } from "../../../runtime/simulator/calm.ts";
import {
  getLogDelayMs,
  STABLE_LEADER,
} from "../../../storage/key-value/conformance/plan-scenarios.mapping.ts";
import type { RaftState } from "../state.ts";
import type { RaftSchema } from "./raft-view.mapping.ts";

type States = Readonly<Record<NodeId, RaftState>>;
type Log = RaftState["log"];

/** In tiny parts, a snapshot takes hundreds of round trips. */
const MAX_CATCH_UP_MS = 5_000;
/** A leader gives up on a silent node within an election timeout and two heartbeats. */
const MAX_SUSPICION_MS = 400;
const MAX_COMMIT_MS = 30;
/** With batches of one entry, a target fetches this many within the shortest election timeout. */
const MAX_TARGET_LAG = 4;
/** The refusals of commands that are invalid for the current members, or meet another transfer. */
const INVALID_COMMAND =
  /is not a voting member|is in progress|only member with a vote|cannot replace itself|is no member|has a vote;|cannot become a learner|at its new address/;

/** Returns a positive number if the first log is more up to date. */
export const compareLogs = (one: Log, other: Log): number =>
  termAt(one, lastIndex(one)) - termAt(other, lastIndex(other)) ||
  lastIndex(one) - lastIndex(other);

const findNewestLog = (states: States): Log =>
  Object.values(states)
    .map(({ log }) => log)
    .reduce((newest, log) => (compareLogs(log, newest) > 0 ? log : newest));

const listMembers = ({ configurations }: Log) => configurations[configurations.length - 1].members;

/** A node is outside from its removal until it has got the entry that adds it. */
const isOutside = (node: NodeId, states: States): boolean => {
  const [newest, own] = [findNewestLog(states), states[node].log].map((log) =>
    listMembers(log).find(({ id }) => id === node),
  );
  return newest === undefined || own === undefined || own.since !== newest.since;
};

/** Returns the node that a command adds, if any. */
const findJoiner = (command: Tagged): unknown =>
  "by" in command ? command.by : command.type === "add-member" && "id" in command && command.id;

const isChange = ({ command }: Call<Tagged>): boolean => command.type.endsWith("-member");
const isTransfer = ({ command }: Call<Tagged>): boolean => command.type === "transfer-leadership";

const hasMemberDown = (states: States): boolean =>
  listMembers(findNewestLog(states)).some(({ id }) => !(id in states));

/** Whether the target of a transfer is so far behind that it may not catch up in time. */
const isTargetBehind = (states: States): boolean =>
  Object.values(states).some(({ transfer, peers, log }) => {
    const target = transfer !== null && transfer.to in states ? peers[transfer.to] : undefined;
    const minIndex = Math.max(log.base.index, lastIndex(log) - MAX_TARGET_LAG);
    return target !== undefined && target.matchIndex < minIndex;
  });

const isExpiredTransfer = (call: Call<Tagged>): boolean =>
  isTransfer(call) &&
  call.hasWaited &&
  JSON.stringify(call.result ?? "").includes("did not take over");

export const RAFT_CALM: CalmOf<Protocol<RaftSchema, RaftState>> = {
  ...STABLE_LEADER,
  isOutside,
  // A change of leader rightly needs another election if one of its messages is lost.
  mayLose: (message, command) =>
    !/Vote|TimeoutNow/.test(message.type) && !/-member$|^transfer-leadership$/.test(command.type),
  mayWait: (call, states) =>
    isTargetBehind(states) || (Boolean(findJoiner(call.command)) && hasMemberDown(states)),
  extraTimeMs: (call, states) => {
    if (findJoiner(call.command)) return MAX_CATCH_UP_MS;
    const suspicionMs =
      (isChange(call) || isTransfer(call)) && hasMemberDown(states) ? MAX_SUSPICION_MS : 0;
    const delayMs = getLogDelayMs(call);
    // Changes take turns, and each queues behind the writes again.
    const turns = isChange(call) ? call.overlapping.filter(isChange).length : 0;
    return suspicionMs + delayMs + turns * (delayMs + MAX_COMMIT_MS);
  },
  mayFail: (call, states) => {
    if (!isChange(call) && !isTransfer(call)) return false;
    const why = "why" in call.result ? String(call.result.why) : "";
    if (INVALID_COMMAND.test(why) || hasMemberDown(states) || isExpiredTransfer(call)) return true;
    return (
      isTransfer(call) &&
      listMembers(findNewestLog(states)).filter(({ votes }) => votes).length === 1
    );
  },
};
