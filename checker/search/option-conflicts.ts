// The options of `check` that cannot be used together.
import { SpecError } from "../../specs/language/spec-error.ts";
import type { CheckOptions } from "../result.ts";

/** Which features a check uses, under the names that error messages give them. */
const detectFeatures = (options: CheckOptions, hasSymmetricIds: boolean) => ({
  "the reference engine": options.engine === "reference",
  "the symbolic engine": options.engine === "symbolic",
  "symmetric ids": hasSymmetricIds,
  workers: (options.workers ?? 1) > 1,
  memory: options.memory !== undefined,
  cluster: options.cluster !== undefined,
  checkpoint: options.checkpoint !== undefined,
  symmetry: Boolean(options.symmetry),
  partialOrder: Boolean(options.partialOrder),
  compress: Boolean(options.compress),
  hash: Boolean(options.hash),
  profile: Boolean(options.profile),
});

type Feature = keyof ReturnType<typeof detectFeatures>;

interface Conflict {
  readonly feature: Feature;
  readonly excludes: readonly Feature[];
  readonly explain: (excluded: Feature) => string;
}

const cannotCombine = (subject: string) => (excluded: Feature) =>
  `${subject} cannot be combined with ${excluded}. Remove one of these options.`;

const CONFLICTS: readonly Conflict[] = [
  {
    feature: "partialOrder",
    excludes: [
      "workers",
      "the reference engine",
      "checkpoint",
      "cluster",
      "compress",
      "hash",
      "profile",
    ],
    explain: cannotCombine("partial order reduction"),
  },
  {
    feature: "compress",
    excludes: ["workers", "the reference engine"],
    explain: () =>
      "compress does not work with several workers or with the reference engine. Remove one of these options.",
  },
  {
    feature: "the symbolic engine",
    excludes: [
      "workers",
      "symmetry",
      "partialOrder",
      "checkpoint",
      "cluster",
      "compress",
      "hash",
      "profile",
    ],
    explain: cannotCombine("the symbolic engine"),
  },
  {
    feature: "cluster",
    excludes: ["the reference engine", "checkpoint", "compress", "hash", "profile"],
    explain: cannotCombine("a cluster"),
  },
  {
    feature: "cluster",
    excludes: ["workers"],
    explain: () =>
      "a cluster cannot be combined with the workers option. Instead, start `quorate worker` once for each core.",
  },
  {
    feature: "cluster",
    excludes: ["memory"],
    explain: () =>
      "a cluster cannot be combined with the memory option. Instead, pass --memory to `quorate worker`.",
  },
  {
    feature: "the reference engine",
    excludes: ["checkpoint"],
    explain: () =>
      "the reference engine does not support checkpoints. Remove the engine option or the checkpoint option.",
  },
  {
    // The engine chooses which state represents each orbit, so the hash would depend on the engine.
    feature: "hash",
    excludes: ["symmetric ids"],
    explain: () =>
      "the state hash is not available with symmetry reduction. Remove either hash or symmetry.",
  },
];

/** Throws a SpecError for the first conflict. Only a built model tells `hasSymmetricIds`. */
export const rejectConflicts = (options: CheckOptions, hasSymmetricIds = false): void => {
  const isUsed = detectFeatures(options, hasSymmetricIds);
  for (const { feature, excludes, explain } of CONFLICTS) {
    const excluded = excludes.find((other) => isUsed[other]);
    if (isUsed[feature] && excluded !== undefined) throw new SpecError(explain(excluded));
  }
};
