// What is kept of a key: its value, and the version as which it was written.
import type { z } from "zod";
import type { Frozen } from "../../kit/schema.ts";
import type { copy, version } from "./words.ts";

export type Version = Frozen<z.infer<typeof version>>;
export type Copy = Frozen<z.infer<typeof copy>>;

/** Null stands for no value. */
export const createCopy = (version: Version, value: string | null): Copy =>
  value === null ? { version, value: "", deleted: true } : { version, value };

export const getCopyValue = (copy: Copy | null): string | null =>
  copy === null || copy.deleted ? null : copy.value;

/** Negative when the one comes first. By the counters, and where these are equal by the writers. */
export const compareVersions = (one: Version, other: Version): number =>
  one.counter - other.counter ||
  (one.node === other.node ? 0 : one.node < other.node ? -1 : 1) ||
  one.start - other.start ||
  one.operation - other.operation;

/** What a replica holds of a key that nobody wrote, once it has promised something of it. */
export const ABSENT: Copy = {
  version: { counter: 0, node: "", start: 0, operation: 0 },
  value: "",
  deleted: true,
};

/** Whether the one is a newer copy than the other; null is what there is before anything is written. */
export const isNewer = (one: Copy | null, other: Copy | null): boolean =>
  one !== null && (other === null || compareVersions(one.version, other.version) > 0);

export const maxVersion = (
  one: Version | undefined,
  other: Version | undefined,
): Version | undefined =>
  one === undefined || (other !== undefined && compareVersions(other, one) > 0) ? other : one;
