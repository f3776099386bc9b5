// The configuration of two-phase commit. The coordinator and all stores must get the same one.

import { parseSettings } from "../../kit/config.ts";
import type { Frozen, Shape } from "../../kit/schema.ts";
import { commitSchema } from "./schema.ts";

export type CommitConfig = Frozen<Shape<typeof commitSchema.config>>;

/** The configuration as users write it. Omitted settings get defaults, such as presumed abort. */
export type CommitOptions = Pick<CommitConfig, "coordinator" | "participants"> &
  Partial<Pick<CommitConfig, "presumed" | "cooperative" | "takesOverAfter" | "lockedTries">> & {
    readonly milliseconds?: Partial<CommitConfig["milliseconds"]>;
    readonly limits?: Partial<CommitConfig["limits"]>;
  };

/**
 * Validates the options and fills in the defaults.
 * @throws RangeError that names the invalid setting and the allowed values.
 */
export const commitConfig = (options: CommitOptions): CommitConfig => {
  const config = parseSettings(commitSchema.config, options);
  const { coordinator, participants } = config;
  if (!participants.includes(coordinator)) return config;
  throw new RangeError(
    `coordinator: ${JSON.stringify(coordinator)} is one of the participants; give it a name of its own`,
  );
};
