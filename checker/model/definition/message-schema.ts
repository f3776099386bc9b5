import { oncePer } from "./once-per.ts";
import type { NetworkSchema, VariantsSchema } from "./schema.ts";

/** The schema of the messages that a network carries. */
export const messageSchema = oncePer(
  ({ shapes }: NetworkSchema): VariantsSchema => ({ kind: "variants", shapes }),
);
