// What the nodes of every system send and store.
//
// The values of a system travel as JSON text inside these few shapes, and the node that reads them
// validates them. So the runtime accepts a field that only a newer release knows, and any string,
// including the key `__proto__` and half of an emoji.
import type { SystemDefinition } from "../../specs/language/system/definition.ts";
import { natural, node, z } from "../kit/fields.ts";
import { describeNonJson } from "../kit/json-check.ts";
import { schema } from "../kit/schema.ts";

export const systemSchema = schema({
  config: {},
  messages: {
    Message: {
      json: z.string(),
      /** The sender, if it is an outside service. */
      from: node.optional(),
      /** A hash of the sender's `names`. See `hashNames` in members.ts. */
      names: natural.optional(),
    },
    /** A node gives itself the answer of an outside service. */
    Answer: { from: node, to: z.string(), json: z.string() },
  },
  /** The same lines that `createNode` saves. */
  records: { Line: { text: z.string() } },
  commands: { request: { name: z.string(), json: z.string(), waitMs: natural } },
  results: { answer: { json: z.string() }, unknown: {} },
  timers: {
    declared: { name: z.string(), key: z.unknown().optional() },
    giveUp: { session: z.string(), seq: natural },
    receiveOwn: {},
    callOutside: {},
  },
});

export type SystemSchema = typeof systemSchema;

/** The part of a system's protocol that a client needs. */
export const describeProtocol = ({
  name,
  version,
}: SystemDefinition): { name: string; version: number; schema: SystemSchema } => ({
  name,
  version,
  schema: systemSchema,
});

/** @throws TypeError for a part that `JSON.stringify` would change in silence, such as NaN. */
export const toJsonText = (value: unknown): string =>
  JSON.stringify(value, function (this: Record<string, unknown>, key: string) {
    // The second argument would be the result of `toJSON`, which hides a Date.
    const part = this[key];
    const isAbsentField = part === undefined && key !== "" && !Array.isArray(this);
    const problem = isAbsentField ? undefined : describeNonJson(part);
    if (problem === undefined) return part;
    throw new TypeError(`${key || "the value"} is ${problem}, which is not JSON`);
  });
