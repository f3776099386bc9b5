// `quorate/transactions`: concurrency control by locks, by versions or by timestamps.

export {
  type Row,
  type Version,
  type VersionedStore,
  versionedStore,
} from "../transactions/snapshot-isolation/versioned-store.ts";
export {
  type ReadAnswer,
  type TimestampTable,
  timestampOrdering,
} from "../transactions/timestamp-ordering.ts";
export {
  type Lock,
  type LockTable,
  lockManager,
  onKey,
  type Span,
  type Wait,
} from "../transactions/two-phase-locking/lock-manager.ts";
