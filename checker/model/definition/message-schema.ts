import { memoizeByObject } from "./once-per.ts";
import type { NetworkSchema, VariantsSchema } from "./schema.ts";

/** The schema of the messages that a network carries. */
export const getMessageSchema = memoizeByObject(
  ({ shapes }: NetworkSchema): VariantsSchema => ({ kind: "variants", shapes }),
);
