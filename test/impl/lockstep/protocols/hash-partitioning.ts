// The plan of the hash-partitioned store, and the seeded bugs that it must detect. While a slot
// moves, the old owner redirects clients, whose commands then carry the number of that move.
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { createHashPartitioningPlan } from "../../../../impl/partitioning/hash-partitioning/conformance/hash-partitioning-plan.mapping.ts";
import { hashPartitioning } from "../../../../impl/partitioning/hash-partitioning/hash-partitioning.ts";
import {
  getRows,
  getSlotStatus,
  type HashPartitioningState,
  slotOf,
} from "../../../../impl/partitioning/hash-partitioning/schema.ts";
import type { LockstepCase } from "../runs.ts";

const { receive } = hashPartitioning;
const serve = hashPartitioning.serve as Exclude<
  typeof hashPartitioning.serve,
  (...args: never) => void
>;
const withBug = (bug: ProtocolMutation<typeof hashPartitioning.schema, HashPartitioningState>) =>
  createHashPartitioningPlan(mutate(hashPartitioning, bug));

export const hashPartitioningCase: LockstepCase = {
  plan: createHashPartitioningPlan(),
  spec: "slot-migration",
  sources: "partitioning/hash-partitioning/*.ts",
  bugs: {
    "the new owner accepts a redirection from an earlier move": withBug({
      serve: {
        put: (node, command, request) => {
          const currentMove = getSlotStatus(node.state, slotOf(command.key)).move + 1;
          serve.put(node, { ...command, redirected: command.redirected && currentMove }, request);
        },
      },
    }),
    "a key arrives with only its first row": withBug({
      receive: {
        Key: (node, { partition, ...message }, from) => {
          const truncated = partition && { ...partition, rows: partition.rows.slice(0, 1) };
          receive.Key(node, { ...message, partition: truncated }, from);
        },
      },
    }),
    "a key that arrives twice is stored twice": withBug({
      receive: {
        Key: (node, message, from) => {
          const { slot, partition } = message;
          const place = getSlotStatus(node.state, slot);
          if (
            partition !== null &&
            place.transfer?.role === "imports" &&
            message.count < place.transfer.count
          )
            node.append({ type: "Place", slot, place, partition });
          receive.Key(node, message, from);
        },
      },
    }),
    "a duplicated transfer revives a deleted key": withBug({
      receive: {
        Key: (node, message, from) => {
          const { slot, move, count, partition } = message;
          const place = getSlotStatus(node.state, slot);
          const isDuplicate =
            place.transfer !== null && move === place.move + 1 && count < place.transfer.count;
          if (isDuplicate && partition !== null && getRows(node.state, partition.key).length === 0)
            node.append({ type: "Place", slot, place, partition });
          receive.Key(node, message, from);
        },
      },
    }),
    "a list ignores its end": withBug({
      serve: {
        list: (node, { until: _, ...command }, request) => serve.list(node, command, request),
      },
    }),
    "a checkpoint forgets who owns the slots": withBug({
      checkpoint: (state) => hashPartitioning.checkpoint({ ...state, places: {} }),
    }),
    "a key is confirmed before it is on disk": withBug({ early: ["Imported"] }),
  },
};
