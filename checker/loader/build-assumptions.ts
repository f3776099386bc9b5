// Carries the assumptions about old builds from the command's loader to the results. It imports
// nothing, because the checker also runs in browsers.

/** By the URL of a module of specs or scenarios. old-builds.ts fills it. */
export const buildAssumptions: Map<string | undefined, readonly string[]> = new Map();

/** Follows the path of the build. An old build can cause a violation as well as hide one. */
export const OLD_BUILD_TEXT =
  "is up to date, although it has newer sources; to check those, build it again";
