// The environment of a real node. It is apart from environment.ts, which browsers load too.
import { randomBytes } from "node:crypto";
import type { NodeEnvironment } from "./environment.ts";
import { retentionLimits } from "./retention.ts";
import { sizeLimits } from "./size-limits.ts";

export const systemEnvironment: NodeEnvironment = {
  clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
  createId: () => randomBytes(15).toString("base64url"),
  sizes: sizeLimits,
  retention: retentionLimits,
};
