// The sizes at which a replica is saved and streamed, in characters. Tests replace this module to
// lower them.

/** The size of one log segment. Compacting less than that could not delete a file. */
export const SLACK_BYTES: number = 2 ** 24;

/** A larger replica is streamed. */
export const MAX_UNSTREAMED_SIZE: number = 2 ** 21;

/**
 * The same, for a peer that is known to receive streams. Protocols resend their own messages on a
 * timer, which would flood a slow link with larger ones.
 */
export const MAX_RESENT_SIZE: number = 2 ** 14;

/** A part is closed once it has this size, so that it is quick to handle. */
export const PART_SIZE: number = 2 ** 18;
