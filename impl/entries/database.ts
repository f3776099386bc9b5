// `quorate/database`: transactions over several shards, on one node or on many.
export type { Reason } from "../services/database/client/again.ts";
export type { Database, Range, TransactionOptions } from "../services/database/client/open.ts";
export type { Transaction, Wanted } from "../services/database/client/transaction.ts";
export { TransactionFailed } from "../services/database/client/transaction-failed.ts";
export { connectDatabase } from "../services/database/connect-database.ts";
export {
  type DatabaseOptions,
  type RunningDatabase,
  startDatabase,
} from "../services/database/start-database.ts";
