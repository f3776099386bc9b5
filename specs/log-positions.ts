// Positions in a Raft log. They are ordered as logs are in an election: by term, and then by index.

export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

export const LOG_START: LogPosition = { term: 0, index: 0 };

export const isAfter = (one: LogPosition, other: LogPosition): boolean =>
  one.term > other.term || (one.term === other.term && one.index > other.index);

/** Returns the position at which the first `length` entries of a log end. */
export const endOf = (log: readonly { readonly term: number }[], length: number = log.length): LogPosition =>
  length === 0 ? LOG_START : { term: log[length - 1].term, index: length };
