import { z } from "zod";
import { node } from "./fields.ts";
import type { ConfigOf, Protocol } from "./protocol.ts";
import { formatIssues, type Schema } from "./schema.ts";

/** The configuration of a protocol's nodes, with the defaults filled in. Throws a RangeError that names what is wrong. */
export const resolveConfig = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  given: object,
): ConfigOf<W> => {
  if (protocol.configure) return protocol.configure(given as never) as ConfigOf<W>;
  const type = z.strictObject({
    nodes: z.array(node).min(1),
    addresses: z.record(node, z.string()).optional(),
    ...protocol.schema.config,
  });
  const { success, data, error } = type.safeParse(given);
  if (!success) throw new RangeError(`${protocol.name}: ${formatIssues(error, given)}`);
  return data as unknown as ConfigOf<W>;
};
