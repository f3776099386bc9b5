// Keeps the import path impl/consensus/raft/batch working.
export { batchFrom, fitting } from "../../kit/log/batch.ts";
