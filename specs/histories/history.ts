// The client-visible history of an object: the operations invoked, their results and their real-time order. It is ghost state,
// indexed by operation id, so that any spec can check linearizability and related consistency models.
import {
  type Domain,
  mapOf,
  optional,
  type Read,
  record,
  setOf,
  type VariantOf,
  variants,
  type Write,
} from "../language/index.ts";

type Shapes = Parameters<typeof variants>[0];

/** An operation that was invoked. */
export interface Operation<Id, Client, Call, Result> {
  readonly id: Id;
  readonly client: Client;
  readonly call: Call;
  /** Undefined while the operation is pending. */
  readonly result: Result | undefined;
  /** The operations that had returned when this one was invoked. This fully captures the real-time order. */
  readonly after: ReadonlySet<Id>;
  /** Describes the operation for an explanation. */
  readonly text?: () => string;
}

/** Returns whether `one` returned before `other` was invoked. */
export const isBefore = <O extends Operation<unknown, unknown, unknown, unknown>>(one: O, other: O): boolean =>
  other.after.has(one.id);

/** The placeholder for a call that has not been made, or a result that has not arrived. */
const none = { None: {} };

/** Formats a call or result as `Write(a)`, showing values as reports do. */
const shown = (shapes: Shapes, { type, ...fields }: { readonly type: PropertyKey }): string => {
  const texts = Object.entries(fields).map(([name, value]) => {
    const domain = shapes[String(type)][name] as Partial<Domain<unknown>>;
    const text = domain.nameOf ? domain.nameOf(value) : JSON.stringify(value);
    return Object.keys(fields).length === 1 ? text : `${name}=${text}`;
  });
  return texts.length === 0 ? String(type) : `${String(type)}(${texts.join(", ")})`;
};

interface Kinds<Id, Client, C, R> {
  /** The operation ids. Each is invoked at most once. */
  readonly of: Domain<Id>;
  readonly by: Domain<Client>;
  /** The possible calls, as the variants of a union: `{ Read: {}, Write: { value: Value } }`. */
  readonly calls: C;
  readonly results: R;
}

/**
 * Defines the history of an object's operations: a type for a ghost field, its initial value, and functions to use it. The
 * history has no clock and no event list. It only records whether one operation returned before another was invoked, which is
 * all that real time determines. An event list would multiply states by distinguishing histories that no property can.
 */
export const historyOf = <Id extends PropertyKey, Client, const C extends Shapes, const R extends Shapes>(
  kinds: Kinds<Id, Client, C, R>,
) => {
  const { of, by, calls, results } = kinds;
  const type = mapOf(
    of,
    record({
      client: optional(by),
      call: variants<typeof none & C>({ ...none, ...calls }),
      result: variants<typeof none & R>({ ...none, ...results }),
      after: setOf(of),
    }),
  );
  type Call = VariantOf<C>;
  type Result = VariantOf<R>;
  type Draft = Write<{ of: typeof type }>["of"];
  type History = Read<{ of: typeof type }>["of"];
  /** An entry of the history, typed without the fields of calls and results, which this code does not need. */
  interface Entry {
    client: Client | null;
    call: { type: PropertyKey };
    result: { type: PropertyKey };
    after: Iterable<Id> & { assign(ids: Iterable<Id>): void };
  }
  const entryOf = (history: Draft | History, id: Id) => (history as unknown as Record<Id, Entry>)[id];

  return {
    type,
    /** The initial value, in which no operation has been invoked. */
    empty: { client: null, call: { type: "None" }, result: { type: "None" }, after: [] } as never,

    /** Records that a client invokes an operation. */
    invoke(history: Draft, id: Id, client: Client, call: Call): void {
      const entry = entryOf(history, id);
      entry.client = client;
      entry.call = call as never;
      entry.after.assign(of.values.filter((other) => entryOf(history, other).result.type !== "None"));
    },

    /** Records that an operation returns. */
    respond(history: Draft, id: Id, result: Result): void {
      entryOf(history, id).result = result as never;
    },

    /** Returns the operations that have been invoked. */
    operations(history: History): Operation<Id, Client, Call, Result>[] {
      return of.values
        .filter((id) => entryOf(history, id).call.type !== "None")
        .map((id) => {
          const { client, call, result, after } = entryOf(history, id);
          return {
            id,
            client: client as Client,
            call: call as unknown as Call,
            result: result.type === "None" ? undefined : (result as unknown as Result),
            after: new Set(after),
            text: () => {
              const outcome = result.type === "None" ? "is pending" : `returned ${shown(results, result)}`;
              return `${of.nameOf(id)} (${shown(calls, call)} by ${by.nameOf(client as Client)} ${outcome})`;
            },
          };
        });
    },
  };
};

/** Removes a pending operation from a history, because its client has learned that it had no effect. */
export const withdraw = <Id extends PropertyKey>(
  history: Readonly<Record<Id, { client: unknown; call: unknown; readonly after: { clear(): void } }>>,
  id: NoInfer<Id>,
): void => {
  history[id].client = null;
  history[id].call = { type: "None" };
  history[id].after.clear();
};
