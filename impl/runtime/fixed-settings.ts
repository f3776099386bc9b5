// The settings that a node refuses to change. A protocol declares them, and must not import the file
// system, so they stand apart from server/settings.ts, which saves them.

/** Maps each option to its value, and to an explanation of why it must not change. */
export type FixedSettings = Readonly<Record<`--${string}`, FixedSetting>>;

interface FixedSetting {
  readonly value: string;
  readonly why: string;
  /** Earlier releases did not save this option, so a folder that lacks it takes the next start's. */
  readonly isAddedIfMissing?: boolean;
}
