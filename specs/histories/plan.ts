import { type Id, ids, orderedIds } from "../language/index.ts";

/**
 * Defines a fixed sequence of operations for each client, such as `[["write"], ["read", "read"]]`, and gives every operation
 * and client an id. A plan bounds a model more tightly than a limit on the number of operations, and a run can still stop at
 * any point.
 */
export const planOf = <K extends string>(clients: readonly (readonly K[])[]) => {
  const Client = orderedIds("client", clients.length);
  const entries = clients.flatMap((kinds, client) =>
    kinds.map((kind, turn) => ({ client: Client.values[client], kind, turn })),
  );
  const Operation = ids("operation", entries.length);
  const planned = new Map(Operation.values.map((op, i) => [op, entries[i]]));
  const entryOf = (op: Id<"operation">) => planned.get(op)!;
  return {
    Client,
    Operation,
    clientOf: (op: Id<"operation">) => entryOf(op).client,
    kindOf: (op: Id<"operation">) => entryOf(op).kind,
    /** Returns the earlier operations of the same client. */
    before: (op: Id<"operation">) =>
      Operation.filter((other) => entryOf(other).client === entryOf(op).client && entryOf(other).turn < entryOf(op).turn),
  };
};
