// The sizes at which a replica is saved and streamed.

/** All sizes are in characters, as `estimateSize` counts them. */
export interface SizeLimits {
  /** A checkpoint is written once the log has this much more than twice the last one. */
  slackBytes: number;
  /** A larger replica is streamed. */
  maxUnstreamedSize: number;
  /**
   * The same, for a peer that is known to receive streams. Protocols resend their own messages on a
   * timer, which would flood a slow link with larger ones.
   */
  maxResentSize: number;
  /** A part is closed once it has this size, so that it is quick to handle. */
  partSize: number;
  /** A streamed checkpoint writes this much whenever the disk has caught up. */
  portionSize: number;
}

/** The limits of real nodes. Tests of whole processes lower them. */
export const sizeLimits: SizeLimits = {
  // The size of one log segment. Compacting less than that could not delete a file.
  slackBytes: 2 ** 24,
  maxUnstreamedSize: 2 ** 21,
  maxResentSize: 2 ** 14,
  partSize: 2 ** 18,
  portionSize: 2 ** 18,
};
