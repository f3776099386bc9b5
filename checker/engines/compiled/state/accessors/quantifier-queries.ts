// Turns the predicate of a quantifier over sent messages into `where` queries, so that a memo
// depends only on the messages that can affect the result. For example,
//
//     s.sent.some((m) => m.type === "Vote" && m.term === term && m.from !== n)
//
// is traced as `s.sent.where({ type: "Vote", term }).some(...)`, with the same predicate.
//
// A message can be skipped if the predicate is known to have no effect on it and to give the
// "neutral" result: true for `every`, and false for `some`, `filter` and `count`. To find that out
// for messages that were not sent, the predicate is called on a partial message, which ends the call
// when an unknown field is read. The spec must not notice such a call, so there are two ways:
//
// - A simple predicate (isolated-predicates.ts) is called itself. It cannot change anything, so it
//   can be asked about the type and then about one field after another.
// - Any other is copied, and the copy has no access to outer variables. It is only asked about the
//   type. So `m.type === "Vote" && isValid(m)` is traced as a query for all votes.
import { memoizeByObject } from "../../../../model/schema/memoize.ts";
import type { NetworkSchema, Schema } from "../../../../model/schema/schema.ts";
import { createCodec } from "../encoding/codec.ts";
import { UNCATCHABLE } from "../encoding/errors.ts";
import { callInIsolation, isSimplePredicate } from "./isolated-predicates.ts";

type Query = Record<string, unknown>;
type MessagePredicate = (message: unknown) => boolean;

/**
 * Returns queries whose answers, in order, contain all messages for which the predicate may not be
 * neutral. Returns undefined if that may be every message.
 */
export type QueryFinder = (
  holds: MessagePredicate,
  neutral: boolean,
) => readonly Query[] | undefined;

/** Only the traces of memos use queries. Partial order reduction analyzes the plain reads. */
export const QUANTIFIER_QUERIES = { isEnabled: false };

/** Each value of a field costs a call of the predicate. */
const MAX_PROBED_VALUES = 32;

/** Undefined if there are too many, or if they are objects, which a predicate could look into. */
const listProbedValues = (schema: Schema): readonly unknown[] | undefined => {
  const { sizes, unrank } = createCodec(schema)!;
  if (sizes[0] > MAX_PROBED_VALUES) return undefined;
  const values = Array.from({ length: sizes[0] }, (_, rank) => unrank(rank));
  return values.every((value) => value !== undefined && Object(value) !== value)
    ? values
    : undefined;
};

/** Thrown by a partial message. It is not an error, since those are slow to create. */
class UnknownField {
  readonly name: PropertyKey;
  constructor(name: PropertyKey) {
    this.name = name;
  }
}

const PARTIAL_MESSAGE: ProxyHandler<Query> = {
  get: (known, name) => {
    if (Object.hasOwn(known, name)) return known[name as string];
    throw new UnknownField(name);
  },
};

/** Returns what a simple predicate returns or throws. */
const probe = (holds: MessagePredicate, message: Query): unknown => {
  const { error } = UNCATCHABLE;
  try {
    return holds(message);
  } catch (thrown) {
    // An error counts only if a message that was really sent causes it.
    UNCATCHABLE.error = error;
    return thrown instanceof UnknownField ? thrown : undefined;
  }
};

interface MessageType {
  /** The type, and the fields that only other types have. These read as undefined. */
  readonly known: Query;
  /** The values to try for each field. */
  readonly fields: ReadonlyMap<PropertyKey, readonly unknown[] | undefined>;
}

const listMessageTypes = ({ shapes }: NetworkSchema): MessageType[] => {
  const allNames = Object.values(shapes).flatMap(Object.keys);
  return Object.entries(shapes).map(([type, shape]) => {
    const absent = allNames.filter((name) => !Object.hasOwn(shape, name));
    return {
      known: { ...Object.fromEntries(absent.map((name) => [name, undefined])), type },
      fields: new Map(Object.keys(shape).map((name) => [name, listProbedValues(shape[name])])),
    };
  });
};

/**
 * Fixes the fields of one type, in the order in which a simple predicate reads them, for as long as
 * only one value is not neutral. Returns undefined if all messages of the type are neutral.
 */
const narrowQuery = (
  holds: MessagePredicate,
  neutral: boolean,
  { known, fields }: MessageType,
): Query | undefined => {
  const query = { ...known };
  const message = new Proxy(query, PARTIAL_MESSAGE);
  let outcome = probe(holds, message);
  while (outcome instanceof UnknownField) {
    const name = outcome.name as string;
    const values = fields.get(name);
    if (values === undefined) return query;
    let match: { readonly value: unknown; readonly outcome: unknown } | undefined;
    for (const value of values) {
      query[name] = value;
      outcome = probe(holds, message);
      if (outcome === neutral) continue;
      if (match !== undefined) return { ...query, [name]: undefined };
      match = { value, outcome };
    }
    if (match === undefined) return undefined;
    query[name] = match.value;
    outcome = match.outcome;
  }
  return outcome === neutral ? undefined : query;
};

/** The facts about a predicate that follow from its source alone. */
interface SourceFacts {
  readonly isSimple: boolean;
  /** For each message type, the predicate's result if the type alone decides it. */
  readonly resultsByType: readonly unknown[];
}

export const getQueryFinder = memoizeByObject((schema: NetworkSchema): QueryFinder => {
  const types = listMessageTypes(schema);
  // Each evaluation of an arrow function creates a new object, so the key is its source.
  const factsBySource = new Map<string, SourceFacts>();
  const getFacts = (source: string): SourceFacts => {
    let facts = factsBySource.get(source);
    if (facts === undefined) {
      const resultsByType = types.map(({ known }) => callInIsolation(source, known));
      facts = { isSimple: isSimplePredicate(source), resultsByType };
      factsBySource.set(source, facts);
    }
    return facts;
  };
  return (holds, neutral) => {
    if (!QUANTIFIER_QUERIES.isEnabled || typeof holds !== "function") return undefined;
    const { isSimple, resultsByType } = getFacts(Function.prototype.toString.call(holds));
    const queries: Query[] = [];
    for (let i = 0; i < types.length; i++) {
      if (resultsByType[i] === neutral) continue;
      const query = isSimple ? narrowQuery(holds, neutral, types[i]) : types[i].known;
      if (query !== undefined) queries.push(query);
    }
    return queries.length === types.length && !queries.some(fixesField) ? undefined : queries;
  };
});

const fixesField = (query: Query): boolean =>
  Object.keys(query).some((name) => name !== "type" && query[name] !== undefined);
