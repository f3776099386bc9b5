// The collections of plain states, from what they hold. Members and messages may come in any order, those of channels as they were sent.
import { getMessageSchema } from "../definition/message-schema.ts";
import type { NetworkSchema, SetSchema } from "../definition/schema.ts";
import { CollectionContents, CollectionType } from "./members.ts";
import { PlainBag } from "./plain-bag.ts";
import { PlainChannels } from "./plain-channels.ts";
import { PlainSent } from "./plain-sent.ts";
import { PlainSet } from "./plain-set.ts";

export { PlainBag, PlainChannels, PlainSent, PlainSet };

const EMPTY_CONTENTS = new CollectionContents([]);

const createDistinctContents = (
  holding: CollectionType,
  values: Iterable<unknown>,
): CollectionContents => {
  const members = holding.toSortedMembers(values);
  const { atMost, kind } = holding.schema;
  if (atMost !== undefined && members.length > atMost)
    holding.throwFull(members[atMost], `its ${atMost} ${kind === "set" ? "members" : "messages"}`);
  return members.length > 0 ? new CollectionContents(members) : EMPTY_CONTENTS;
};

/** `Object.freeze` would hide the protected members from the compiler. */
const freezeCollection = <T>(collection: T): T => {
  Object.freeze(collection);
  return collection;
};

const collectionTypes = new WeakMap<SetSchema | NetworkSchema, CollectionType>();

/** One for each schema, and one more for each other name that a network goes by. */
const getCollectionType = (schema: SetSchema | NetworkSchema, name: string): CollectionType => {
  const known = collectionTypes.get(schema);
  if (known?.name === name) return known;
  const holding = new CollectionType(
    schema,
    schema.kind === "set" ? schema.of : getMessageSchema(schema),
    name,
  );
  collectionTypes.set(schema, holding);
  return holding;
};

export const createPlainSet = (schema: SetSchema, values: Iterable<unknown>): PlainSet => {
  const holding = getCollectionType(schema, schema.title);
  return freezeCollection(new PlainSet(holding, createDistinctContents(holding, values)));
};

/** `variable` is what errors and quantifiers call the network; so for all networks. */
export const createPlainSent = (
  schema: NetworkSchema,
  messages: Iterable<unknown>,
  variable: string = schema.title,
): PlainSent => {
  const holding = getCollectionType(schema, variable);
  return freezeCollection(new PlainSent(holding, createDistinctContents(holding, messages)));
};

export const createPlainBag = (
  schema: NetworkSchema,
  entries: Iterable<readonly [message: unknown, copies: number]>,
  variable: string = schema.title,
): PlainBag => {
  const bag = new PlainBag(getCollectionType(schema, variable), EMPTY_CONTENTS);
  for (const [message, copies] of entries) for (let i = 0; i < copies; i++) bag.send(message);
  return freezeCollection(bag);
};

export const createPlainChannels = (
  schema: NetworkSchema,
  messages: Iterable<unknown>,
  variable: string = schema.title,
): PlainChannels => {
  const channels = new PlainChannels(getCollectionType(schema, variable), EMPTY_CONTENTS);
  for (const message of messages) channels.send(message);
  return freezeCollection(channels);
};
