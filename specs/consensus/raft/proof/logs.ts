import type { Constants } from "../raft-disk.ts";
import type { Queue, Spec, State, Summary } from "./ghosts.ts";
import { createQuantifiers } from "./quantifiers.ts";
import { has, isLed, isSame, type Log, type Memory, type Sent } from "./state.ts";

export const leavesNoGap = ({ writes, disk }: Memory) => {
  if (writes.length === 0) return true;
  const next = writes[0];
  if (next.type === "Vote") return true;
  const start = next.type === "Entries" ? next.prevLogIndex : next.index - 1;
  return disk.currentTerm >= 1 && start >= 0 && start <= disk.log.length;
};

export const createLogLemmas = (model: Spec, constants: Constants) => {
  const { Server, Term, isWinner, eachServer, eachTerm, eachWrite, startsAtDisk, isLinked, endsAtMemory } = createQuantifiers(
    model,
    constants,
  );
  const isSameLog = (one: Summary, other: Summary) => one.last === other.last && one.size === other.size;
  const isEmpty = (sent: Sent) => sent.log.length === 0 && sent.commitIndex === 0;
  /** Many derivations need these ranges, and are faster without those of the other types. */
  const isWithin = (log: Log, t: number) =>
    log.length >= 0 &&
    log.length <= constants.entries &&
    t <= constants.terms &&
    log.every(({ term }) => term >= 1 && term <= t);
  const isRooted = (s: State, log: Log) => log.every(({ term }, k) => has(s.sent[term].log, k, term));
  /** Two logs match if they are the same up to any position at which their terms are. */
  const match = (one: Log, other: Log) =>
    one.every(({ term }, k) => !has(other, k, term) || one.every((entry, q) => q > k || isSame(entry, other[q])));
  const isPrefix = (s: State, log: Log) => {
    if (log.length === 0) return true;
    const whole = s.sent[log[log.length - 1].term].log;
    return log.length <= whole.length && log.every(({ term }, k) => term === whole[k].term);
  };
  /** The log with this summary has the first `count` entries of its server's current leader. */
  const covers = (s: State, { term, last, size }: Summary, count: number) =>
    count === 0 || (count <= size && s.sent[last].log[count - 1].term === s.sent[term].log[count - 1].term);
  /** A copy is a pending write of the leader's entries from `start` up to `end`. */
  const eachCopy = (holds: (s: State, change: Queue[number], start: number, end: number) => boolean) =>
    eachWrite(
      (s, write, change) => write.type !== "Entries" || holds(s, change, write.prevLogIndex, write.prevLogIndex + write.count),
    );
  return {
    /** A term without a leader has sent no entries and committed none. */
    unledIsEmpty: eachTerm((s, sent, t) => isLed(s, t) || isEmpty(sent)),

    /** The term of a winning candidate has no leader yet. */
    winnerIsFirst: eachServer((s, me, i) => !isWinner(s, i) || !isLed(s, me.currentTerm)),

    /** So a new leader replaces nothing that was sent. */
    winnerHasNotSent: eachServer((s, me, i) => !isWinner(s, i) || isEmpty(s.sent[me.currentTerm])),

    /** A leader's log and commit index are those of its term. */
    leaderHasSent: eachServer((s, me) => {
      if (me.role !== "leader") return true;
      const { log, commitIndex } = s.sent[me.currentTerm];
      return (
        me.commitIndex === commitIndex && me.log.length === log.length && me.log.every((entry, k) => isSame(entry, log[k]))
      );
    }),

    /** A term's log has no entry of a later term. */
    sentWithin: eachTerm((_s, sent, t) => isWithin(sent.log, t)),

    /** A log in memory has no entry of a later term than the server's. */
    memoryWithin: eachServer((_s, me) => isWithin(me.log, me.currentTerm)),

    /** A log on disk has no entry of a later term than the disk's. */
    diskWithin: eachServer((_s, me) => isWithin(me.disk.log, me.disk.currentTerm)),

    /** Each entry of a term's log is at the same position in the log of the term that created it. */
    sentRooted: eachTerm((s, sent) => isRooted(s, sent.log)),

    /** So is each entry in memory. */
    memoryRooted: eachServer((s, me) => isRooted(s, me.log)),

    /** So is each entry on disk. */
    diskRooted: eachServer((s, me) => isRooted(s, me.disk.log)),

    /** The logs of any two terms match. */
    sentMatches: eachTerm((s, sent) => Term.every((u) => match(sent.log, s.sent[u].log))),

    /** A log in memory matches that of every term. */
    memoryMatches: eachServer((s, me) => Term.every((u) => match(me.log, s.sent[u].log))),

    /** A log on disk matches that of every term. */
    diskMatches: eachServer((s, me) => Term.every((u) => match(me.disk.log, s.sent[u].log))),

    /** Any two logs in memory match. */
    memoriesMatch: eachServer((s, me) => Server.every((j) => match(me.log, s.server[j].log))),

    /** A log on disk matches every log in memory. */
    diskMatchesMemory: eachServer((s, me) => Server.every((j) => match(me.disk.log, s.server[j].log))),

    /** A log in memory is a prefix of the log of its last entry's term. */
    memoryIsPrefix: eachServer((s, me) => isPrefix(s, me.log)),

    /** So is a log on disk. */
    diskIsPrefix: eachServer((s, me) => isPrefix(s, me.disk.log)),

    /** This says nothing new. It shows the solver the position after a log's end, so that it sees that a copy leaves no gap. */
    nextEntry: eachServer((s, me) =>
      [me, me.disk].every(
        ({ currentTerm: t, log }) => t <= 0 || log.length >= s.sent[t].log.length || s.sent[t].log[log.length].term >= 1,
      ),
    ),

    /** The disk has the log that the memory had before the first pending write. */
    logHead: startsAtDisk(isSameLog),

    /** Each write starts from the log that the previous one left. */
    logLinks: isLinked(isSameLog),

    /** The last write leaves the memory's log. */
    logTail: endsAtMemory(isSameLog),

    /** Writing a term or a vote leaves the log as it is. */
    voteKeepsLog: eachWrite((_s, write, { before, after }) => write.type !== "Vote" || isSameLog(before, after)),

    /** A truncation starts at an entry that conflicts with the leader's. */
    cutConflicts: eachWrite((s, write, { before: { term, last, size }, after }) => {
      if (write.type !== "Truncate") return true;
      const k = after.size;
      if (k !== write.index - 1 || k >= size || term < 1 || last < 1) return false;
      const [own, leaders] = [s.sent[last].log, s.sent[term].log];
      return (
        size <= own.length &&
        k < leaders.length &&
        own[k].term !== leaders[k].term &&
        after.last === (k === 0 ? 0 : own[k - 1].term)
      );
    }),

    /** The entries of a copy were sent, and so was the log that it changes. */
    copyWasSent: eachCopy(
      (s, { before: { term, last, size } }, _start, end) =>
        term >= 1 && end <= s.sent[term].log.length && (size === 0 || (last >= 1 && size <= s.sent[last].log.length)),
    ),

    /** The log already has the leader's entries before those of the copy. */
    copyFits: eachCopy((s, { before }, start) => covers(s, before, start)),

    /** So the next write starts within the log on disk. The theorem of validity relies on this. */
    writeLeavesNoGap: eachServer((_s, me) => leavesNoGap(me)),

    /** A copy changes nothing if the log has its entries. Otherwise the log then ends with them. */
    copyResult: eachCopy((s, { before, after }, _start, end) =>
      covers(s, before, end)
        ? isSameLog(before, after)
        : after.size === end && after.last === s.sent[before.term].log[end - 1].term,
    ),
  };
};
