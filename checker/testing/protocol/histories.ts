// What clients of a cluster saw, while every interleaving is explored: the system's states, with the history that led to them.

import type { AnyStateMachine } from "../../../impl/kit/state-machine.ts";
import type { Cluster } from "../../../impl/runtime/cluster.ts";
import type { Protocol } from "../../../impl/runtime/core.ts";
import { canonicalText } from "../../../impl/runtime/plain-data.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { Budget } from "../../history/search/budget.ts";
import { createMachine } from "../../history/search/machines.ts";
import { findOrder } from "../../history/search/order-search.ts";
import { buildOrder, type OrderEdge } from "../../history/search/partial-orders.ts";
import type { Transition, TransitionSystem } from "../../model/semantics/transition-system.ts";

export interface Tagged {
  readonly type: string;
}

export interface ClientOperation {
  readonly id: string;
  readonly client: string;
  readonly call: Tagged;
  /** None while it is pending. */
  readonly result: Tagged | undefined;
  /** The operations that had come back when it was invoked. */
  readonly after: ReadonlySet<string>;
}

/** What an object does when it is used alone, and which answers leave open what happened. */
export interface Model<State, Command extends Tagged = Tagged> {
  readonly initial: State;
  apply(
    state: State,
    command: Command,
  ): { readonly state: State; readonly result: Tagged | (Tagged & Record<string, unknown>) };
  readonly open: readonly string[];
  /** Answers which say that nothing was done, beside `refused`. */
  readonly undone?: readonly string[];
  /** Fields of answers that the object does not decide, such as a version. */
  readonly ignored?: readonly string[];
  /** Commands for different parts do not concern each other: a key's history is judged by itself. */
  partOf(command: Command): string;
  /** Commands that are not for the object, but for the cluster that holds it. */
  isBeside?(command: Command): boolean;
}

/** Whether clients could have seen this of an object that does one thing at a time. */
export const isLinearizable = <State>(
  history: readonly ClientOperation[],
  model: Model<State>,
): boolean => {
  // An answer that leaves it open says as much as none.
  const known = history
    .filter(
      ({ call, result }) =>
        result?.type !== "refused" && !requireSync(model.isBeside?.(call), "the model's isBeside"),
    )
    .filter(({ result }) => !model.undone?.includes(result?.type ?? ""))
    .map(
      (one): ClientOperation =>
        model.open.includes(one.result?.type ?? "")
          ? { ...one, result: undefined }
          : omitResultFields(one, model.ignored),
    );
  const parts = new Set(
    known.map(({ call }) => requireSync(model.partOf(call), "the model's partOf")),
  );
  return [...parts].every((part) =>
    hasLinearization(
      known.filter(({ call }) => model.partOf(call) === part),
      model,
    ),
  );
};

const omitResultFields = (
  one: ClientOperation,
  fields: readonly string[] | undefined,
): ClientOperation => {
  if (fields === undefined || one.result === undefined) return one;
  const kept = Object.entries(one.result).filter(([field]) => !fields.includes(field));
  return { ...one, result: { ...Object.fromEntries(kept), type: one.result.type } };
};

/** The operations on a part that is not linearizable, if there is one. */
export const findHistoryViolation = <State>(
  history: readonly ClientOperation[],
  model: Model<State>,
): string | undefined => {
  if (isLinearizable(history, model)) return undefined;
  const own = history.filter(
    ({ call, result }) => result?.type !== "refused" && !model.isBeside?.(call),
  );
  const parts = [...new Set(own.map(({ call }) => model.partOf(call)))];
  const wrong = parts
    .map((part) => own.filter(({ call }) => model.partOf(call) === part))
    .find((part) => !isLinearizable(part, model));
  const lineOf = ({ client, call, result }: ClientOperation) =>
    `  ${client}: ${JSON.stringify(call)} -> ${JSON.stringify(result) ?? "no answer"}`;
  return ["not linearizable:", ...(wrong ?? own).map(lineOf)].join("\n");
};

/** Whether the operations can be put in an order that time allows, and in which the object gives these answers. */
const hasLinearization = <State>(
  operations: readonly ClientOperation[],
  model: Model<State>,
): boolean => {
  const results = operations.map(({ result }) =>
    result === undefined ? undefined : canonicalText(result),
  );
  // An operation without an answer may take effect at any later time, so nothing has to wait for it.
  const answered = new Map(
    operations.flatMap(({ id, result }, i) => (result === undefined ? [] : [[id, i]])),
  );
  const edges: OrderEdge[] = [];
  operations.forEach(({ after }, to) => {
    for (const [id, from] of answered) if (after.has(id)) edges.push([from, to]);
  });
  const machine = createMachine<State>({
    initial: model.initial,
    step: (state, i) => {
      const next = requireSync(model.apply(state, operations[i].call), "the model's apply");
      return results[i] === undefined || results[i] === canonicalText(next.result)
        ? next
        : undefined;
    },
    isReadOnly: () => false,
    stateKey: canonicalText,
  });
  const problem = {
    size: operations.length,
    order: buildOrder(operations.length, edges),
    optionalKind: (i: number) =>
      results[i] === undefined ? canonicalText(operations[i].call) : undefined,
    rank: (i: number) => i,
  };
  return findOrder(problem, machine, Budget.unlimited()).kind === "order";
};

/** The history after a step of a cluster: a request begins when a node is first asked, and ends with its answer. */
export const extendHistory = <P extends Protocol>(
  history: readonly ClientOperation[],
  step: { readonly action: string; readonly args: unknown },
  { replies }: Cluster<P>,
): readonly ClientOperation[] => {
  let next = history;
  if (step.action === "request") {
    const { session, seq, command } = step.args as {
      session: string;
      seq: number;
      command: Tagged;
    };
    const id = `${session} ${seq}`;
    if (!history.some((one) => one.id === id)) {
      const after = new Set(
        history.filter(({ result }) => result !== undefined).map((one) => one.id),
      );
      next = [...history, { id, client: session, call: command, result: undefined, after }];
    }
  }
  const answers = new Map(
    replies.map(({ session, seq, result }) => [`${session} ${seq}`, result as Tagged]),
  );
  return next.some(({ id, result }) => result === undefined && answers.has(id))
    ? next.map((one) => (one.result === undefined ? { ...one, result: answers.get(one.id) } : one))
    : next;
};

export interface WithHistory<State> {
  readonly state: State;
  readonly history: readonly ClientOperation[];
}

export const withHistory = <State extends Cluster<Protocol>>(
  system: TransitionSystem<State, unknown>,
): TransitionSystem<WithHistory<State>, unknown> => ({
  initial: () => [...system.initial()].map((state) => ({ state, history: [] })),
  *successors({ state, history }) {
    for (const step of system.successors(state) as Iterable<Transition<State, unknown>>)
      yield {
        ...step,
        state: { state: step.state, history: extendHistory(history, step, step.state) },
      };
  },
  key: ({ state, history }) =>
    `${system.key(state)} ${history.map(({ id, result, after }) => `${id}:${result === undefined ? "" : canonicalText(result)}:${[...after].sort()}`).sort()}`,
});

/** A state machine used alone: carried by several nodes, it must look the same to clients. */
export const alone = (machine: AnyStateMachine): Model<unknown> => ({
  initial: machine.initial(),
  apply: (state, command) => {
    const copy = structuredClone(state);
    return { result: machine.apply[command.type](copy, command) as Tagged, state: copy };
  },
  open: [],
  partOf: () => "",
  isBeside: ({ type }) => !(type in machine.commands),
});
