// Names for the parts of raft-disk's state, and questions about a log that the whole proof asks.
import type { Id, Read } from "../../../language/index.ts";
import type { raftDisk } from "../raft-disk.ts";

export type ServerId = Id<"server">;
export type Variables = ReturnType<typeof raftDisk>["state"];
export type Memory = Read<Variables>["server"][ServerId];
export type Disk = Memory["disk"];
export type Log = Memory["log"];
export type Sent = Read<Variables>["sent"][number];

export const has = (log: Log, k: number, term: number) => k < log.length && log[k].term === term;
export const isLed = (s: Pick<Read<Variables>, "sent">, t: number) => s.sent[t].leaders.size > 0;
/** A term whose log begins with this one. */
export const homeOf = (log: Log) => (log.length === 0 ? 1 : log[log.length - 1].term);
export const isSame = (one: Log[number], other: Log[number]) => one.term === other.term && one.value === other.value;
