// Maps the clients of specs/replication/consistency-levels/read-concerns.ts and
// consistency-levels.ts, for both of their mappings. One client writes and then reads, and the
// other reads twice.
import { type Unobserved, unobserved } from "../../../specs/language/index.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Cluster } from "../../runtime/cluster.ts";
import type { Protocol } from "../../runtime/core.ts";

type Result =
  | { readonly type: "Written" }
  | { readonly type: "Value"; readonly value: "old" | "new" };

const isRequest =
  (one: RequestId) =>
  (other: RequestId): boolean =>
    one.session === other.session && one.seq === other.seq;

/**
 * The specs read in one step, which may happen at any time between request and reply, so the phase
 * is unobserved until then. A key without a value maps to "old".
 */
export const viewClients = <P extends Protocol, Op>(
  cluster: Cluster<P>,
  requestOf: (op: Op) => RequestId,
) => {
  const resultOf = (op: Op): Result | Unobserved => {
    const reply = cluster.replies.find(isRequest(requestOf(op)));
    if (reply === undefined) return unobserved;
    if (reply.command.type === "put") return { type: "Written" };
    const { value } = reply.result as { readonly value?: "new" | null };
    if (value === undefined)
      throw new Error(`a read returned ${reply.result.type}, which the spec does not model`);
    return { type: "Value", value: value ?? "old" };
  };
  return {
    operation: (op: Op): { phase: "waiting" | "done" } | Unobserved => {
      if (resultOf(op) !== unobserved) return { phase: "done" };
      return cluster.requests.some(isRequest(requestOf(op))) ? unobserved : { phase: "waiting" };
    },
    history: {
      observed: (op: Op) =>
        ({
          client: unobserved,
          call: unobserved,
          after: unobserved,
          result: resultOf(op),
        }) as const,
    },
  };
};
