// What the parts of the compiler share: where a node's fields are in the state, and what its actions are called.
import type { Named, NodeKind, SystemDefinition, Untyped } from "../definition.ts";
import type { ModelTypes } from "./model-types.ts";

/** A set of entries in a ghost variable. */
export interface Bag {
  readonly type: Untyped;
  /** How many equal entries it holds. If that is 1, they have no number. */
  readonly repeats: number;
}

/** A request that has an `until`, with the bag of its calls that wait. */
export interface HeldRequest extends Bag {
  readonly kind: NodeKind;
  readonly request: Untyped;
  /** The fields of an entry, without its number. */
  readonly fields: Named;
  /** Those of the arguments and the reply that `until` reads. */
  readonly read: Named;
  readonly pickFields: Picker;
  readonly pickRead: Picker;
}

export interface Compilation {
  readonly system: SystemDefinition;
  readonly types: ModelTypes;
  /** A system without messages has no network, and no variable `network`. */
  readonly network: Untyped | undefined;
  /** The requests and messages that the author has listed under `history`. */
  readonly history: Named<Bag>;
  /** The requests that have an `until`. */
  readonly held: Named<HeldRequest>;
  readonly hasGoals: boolean;
}

/** Returns the record that holds the fields of one node. */
export const getNodeState = (s: Untyped, { name, ids }: NodeKind, id: Untyped): Untyped => (ids ? s[name][id] : s[name]);

/** Returns the node that takes a step other than a delivery. */
export const getSelf = (kind: NodeKind, args: Untyped): Untyped => (kind.ids ? args.self : kind.name);

/** Returns the members that make an action one of a node, with further parameters. */
export const describeActor = (kind: NodeKind, params: Named = {}): Untyped => ({
  by: kind.ids ? "self" : () => kind.name,
  params: { ...(kind.ids && { self: kind.ids }), ...params },
});

/** If two kinds of node have a timer or a request of one name, its actions are `clientResend` and `serverResend`. */
export const nameAction = ({ kinds }: SystemDefinition, kind: NodeKind, label: string): string => {
  const isShared = kinds.some(
    (other) =>
      other !== kind &&
      [other, other.omitted].some((own) => Object.hasOwn(own.timers, label) || Object.hasOwn(own.requests, label)),
  );
  return isShared ? `${kind.name}${label[0].toUpperCase()}${label.slice(1)}` : label;
};

export const pickArguments = (args: Untyped, types: Named = {}): Untyped => {
  const picked: Untyped = {};
  for (const name of Object.keys(types)) picked[name] = args[name];
  return picked;
};

export type Picker = (object: Untyped) => Untyped;

/** Returns a function that copies the members that have a type. It has a closure for each, which the inliner reads as a literal. */
export const createPicker = (types: Named = {}): Picker =>
  Object.keys(types).reduce<Picker>(
    (pickEarlier, name) => (object) => ({ ...pickEarlier(object), [name]: object[name] }),
    () => ({}),
  );
