// Keeps the import path impl/consensus/raft/log working.
export { type Entry, type Requested, type Log, lastIndex, entryAt, termAt, entriesFrom, countAt, indexBefore, putAfter, dropUpTo, beforeConflict } from "../../kit/log/log.ts";
