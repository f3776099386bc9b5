// Keeps the import path impl/consensus/raft/log working.
export {
  beforeConflict,
  countAt,
  dropUpTo,
  type Entry,
  entriesFrom,
  entryAt,
  indexBefore,
  type Log,
  lastIndex,
  putAfter,
  type Requested,
  termAt,
} from "../../kit/log/log.ts";
