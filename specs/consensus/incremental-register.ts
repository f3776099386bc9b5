/**
 * The form of linearizable-register.ts that follows long runs. It has the same actions and allows the same runs. Its state
 * holds one valid order of the operations so far, and a response changes only the end of that order (see linearization.ts).
 *
 * Source:     Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", ACM TOPLAS 12(3), 1990.
 * Simplified: The number of an operation that has ended may be used again. The guards are the property, so there is no invariant.
 */
import { type Access, reorder } from "../histories/linearization.ts";
import { boolean, listOf, oneOf, optional, type Read, range, record, spec, type Write } from "../language/index.ts";

export const incrementalRegister = ({ operations, values }: { readonly operations: number; readonly values: number }) => {
  const Operation = range(1, operations);
  const Value = range(0, values);
  const Kind = oneOf("get", "put", "cas");
  /** Time is the number of responses so far. */
  const Time = range(0, operations);

  const state = {
    time: Time,
    /** The operations that have not returned. One is `ordered` if another's result shows that it has taken effect. */
    pending: listOf(record({ op: Operation, kind: Kind, expected: Value, value: Value, from: Time, ordered: boolean }), {
      atMost: operations,
    }),
    order: listOf(record({ op: Operation, hasNeed: boolean, needs: Value, leaves: Value, from: Time, to: optional(Time) }), {
      atMost: operations,
    }),
  };
  type State = Read<typeof state>;
  type Call = State["pending"][number];
  type Op = { readonly op: number };
  type Response = Op & { readonly type: "value" | "different"; readonly value: number };

  const findCall = (s: State, op: number) => s.pending.findLastIndex((call) => call.op === op);
  const pending = (s: State, { op }: Op) => findCall(s, op) >= 0;

  /** Whether a register with some value could give this result to the call. */
  const fitsCall = (call: Call, { type, value }: Response) =>
    type === "different" ? call.kind === "cas" && value !== call.expected : call.kind === "get" || value === call.value;

  /** Returns the access to the register that a put or a compare-and-set makes if it takes effect. */
  const toWrite = ({ op, kind, expected, value, from }: Call): Access => {
    return { op, hasNeed: kind === "cas", needs: expected, leaves: value, from, to: null };
  };

  /** Orders the operations again, once this one has ended with the response, or without one if it had no effect. */
  const orderAfter = (s: State, op: number, response?: Response) => {
    const call = s.pending[findCall(s, op)];
    const unordered = s.pending.filter((other) => other.op !== op && other.kind !== "get" && !other.ordered).map(toWrite);
    const removed = call.ordered ? op : undefined;
    if (response === undefined) return reorder(s.order, unordered, removed, undefined);
    const isRead = call.kind === "get" || response.type === "different";
    const read = isRead && { hasNeed: true, needs: response.value, leaves: response.value };
    return reorder(s.order, unordered, removed, { ...toWrite(call), ...read, to: s.time + 1 });
  };

  const staysLinearizable = (s: State, op: number, response?: Response) => typeof orderAfter(s, op, response) !== "string";

  const end = (s: Write<typeof state>, op: number, response?: Response) => {
    const found = orderAfter(s, op, response);
    if (typeof found === "string") return;
    s.pending.splice(findCall(s, op), 1);
    const setOrdered = (accesses: readonly Access[], ordered: boolean) => {
      for (const access of accesses) {
        const index = access.to === null ? findCall(s, access.op) : -1;
        if (index >= 0) s.pending[index] = { ...s.pending[index], ordered };
      }
    };
    setOrdered(s.order.slice(found.kept), false);
    setOrdered(found.rest, true);
    s.order.length = found.kept;
    for (const access of found.rest) s.order.push(access);
  };

  return spec({
    name: "linearizable-register",
    state,
    init: { time: 0, pending: [], order: [] },

    actions: {
      invoke: {
        params: { op: Operation, kind: Kind, expected: Value, value: Value },
        guard: { unused: (s, { op }) => !pending(s, { op }) },
        effect: (s, { op, kind, expected, value }) => {
          s.pending.push({ op, kind, expected, value, from: s.time, ordered: false });
        },
      },
      respond: {
        params: { op: Operation, type: oneOf("value", "different"), value: Value },
        guard: {
          pending,
          fitsCall: (s, response) => fitsCall(s.pending[findCall(s, response.op)], response),
          possible: (s, response) => staysLinearizable(s, response.op, response),
          room: (s) => s.time < operations,
        },
        withoutBound: { possible: (s, response) => orderAfter(s, response.op, response) !== "impossible" },
        effect: (s, response) => {
          end(s, response.op, response);
          s.time++;
        },
      },
      fail: {
        params: { op: Operation },
        guard: { pending, unobserved: (s, { op }) => staysLinearizable(s, op) },
        withoutBound: { unobserved: (s, { op }) => orderAfter(s, op) !== "impossible" },
        effect: (s, { op }) => end(s, op),
      },
    },

    boundConditions: ["room"],
  });
};
