import type { Sequential } from "./consistency.ts";

type Call<V> =
  | { readonly type: "get" }
  | { readonly type: "put"; readonly value: V }
  | { readonly type: "cas"; readonly expected: V; readonly value: V };
type Result<V> = { readonly type: "value" | "different"; readonly value: V };

/**
 * A compare-and-set register: `cas` writes only if the current value is the expected one. Each result carries the value that
 * the register holds afterward.
 */
export const casRegister = <V>(initial: V): Sequential<V, Call<V>, Result<V>> => ({
  initial,
  apply: (state, call) => {
    if (call.type === "get") return { state, result: { type: "value", value: state } };
    if (call.type === "cas" && call.expected !== state) return { state, result: { type: "different", value: state } };
    return { state: call.value, result: { type: "value", value: call.value } };
  },
});
