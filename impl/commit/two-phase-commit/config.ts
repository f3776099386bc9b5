// How coordinator and stores are set up, and what is wrong with a set-up. All of them are given the same.

import { parseSettings } from "../../kit/config.ts";
import type { Frozen, Shape } from "../../kit/schema.ts";
import { commitSchema } from "./schema.ts";

export type CommitConfig = Frozen<Shape<typeof commitSchema.config>>;

/** What may be left out is replaced by these: abort is presumed. */
export type CommitOptions = Pick<CommitConfig, "coordinator" | "participants"> &
  Partial<Pick<CommitConfig, "presumed" | "cooperative" | "takesOverAfter" | "lockedTries">> & {
    readonly milliseconds?: Partial<CommitConfig["milliseconds"]>;
    readonly limits?: Partial<CommitConfig["limits"]>;
  };

/** @throws RangeError that says what is wrong, and what was allowed. */
export const commitConfig = (options: CommitOptions): CommitConfig => {
  const config = parseSettings(commitSchema.config, options);
  const { coordinator, participants } = config;
  if (!participants.includes(coordinator)) return config;
  throw new RangeError(
    `coordinator: ${JSON.stringify(coordinator)} is one of the participants; give it a name of its own`,
  );
};
