// `quorate/transactions`: concurrency control by locks, by versions or by timestamps.
export {
  type Lock,
  type LockTable,
  lockManager,
  onKey,
  type Span,
  type Wait,
} from "../transactions/lock-manager.ts";
export {
  type ReadAnswer,
  type TimestampTable,
  timestampOrdering,
} from "../transactions/timestamp-ordering.ts";
export {
  type Row,
  type Version,
  type VersionedStore,
  versionedStore,
} from "../transactions/versioned-store.ts";
