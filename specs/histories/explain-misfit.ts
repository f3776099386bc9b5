// Explains why a history has no valid order: prints an operation that cannot be placed, and a valid order of the others.
import { explain } from "../language/index.ts";
import type { Operation } from "./history.ts";

type AnyOperation = Operation<unknown, unknown, unknown, object>;

const textOf = ({ id, call, text }: AnyOperation): string => text?.() ?? `${String(id)} (${JSON.stringify(call)})`;

/** Tries the most recently invoked operations first, since the history before them was still valid. */
export const explainMisfit = <O extends AnyOperation>(
  operations: readonly O[],
  orderOf: (operations: readonly O[]) => readonly O[] | undefined,
): void =>
  explain(() => {
    const completed = operations.filter(({ result }) => result !== undefined);
    for (const misfit of completed.sort((one, other) => other.after.size - one.after.size)) {
      const order = orderOf(operations.filter((operation) => operation !== misfit));
      if (order)
        return [`${textOf(misfit)} fits nowhere in this order:`, ...order.map((each) => `  ${textOf(each)}`)].join("\n");
    }
    return "several operations fit nowhere: no order would explain the history without any one of them";
  });
