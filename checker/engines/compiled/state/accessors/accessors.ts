// The state as recipes see it: a tree of faces over one store.

import { isDense } from "../../../../model/schema/schema.ts";
import { SpecRuleError, throwUncatchable } from "../encoding/errors.ts";
import type { MapLayout, PartLayout, RecordLayout } from "../encoding/layout.ts";
import { findGhosts } from "../encoding/masks.ts";
import { currentStore, type WordStore } from "../encoding/words.ts";
import { createArrayAccessors } from "./array-accessors.ts";
import { createBitsetAccessors } from "./bitset-accessors.ts";
import { createQueuesAccessors } from "./queue-accessors.ts";
import { createRecordAccessor, type RecordMember } from "./record-accessors.ts";
import { createSlotsAccessors } from "./slots-accessors.ts";
import { createStrictRecord, makeStrictMap } from "./strict-objects.ts";

// The stores behind the faces of ghosts. They refuse a guard, and notice an effect, that reads the history.

const rejectGhostAccess = (): never =>
  throwUncatchable(
    new SpecRuleError(
      "whether it is enabled, or what it can be given, depends on a ghost. Guards and parameters cannot read ghosts: keep what the protocol needs to know in an ordinary variable.",
    ),
  );

/** Ghosts as guards see them. */
export const hiddenGhostStore: WordStore = {
  read: rejectGhostAccess,
  areZero: rejectGhostAccess,
  write: rejectGhostAccess,
};

/** Set when a ghost is read from the current state without tracing. */
export const GHOST_ACCESS = { wasRead: false };

/** Ghosts of the current state. */
export const currentGhostStore: WordStore = {
  read: (word, shift, mask) => {
    GHOST_ACCESS.wasRead = true;
    return currentStore.read(word, shift, mask);
  },
  areZero: (word, shift, mask) => {
    GHOST_ACCESS.wasRead = true;
    return currentStore.areZero(word, shift, mask);
  },
  write: currentStore.write,
};

interface Accessors<T> {
  readonly view: T;
  readonly draft: T;
}

/** `ghosts` is the store of the ghosts in it. */
const createRecordAccessors = (
  place: RecordLayout,
  outer: WordStore,
  ghosts: WordStore,
  createTarget = createStrictRecord,
): Accessors<object> => {
  const store = place.ghost ? ghosts : outer;
  const members = place.fields.map((field, i) =>
    createMemberAccessors(place.names[i], field, store, ghosts),
  );
  return {
    view: createRecordAccessor(
      createTarget(),
      members.map(({ view }) => view),
      store,
      false,
    ),
    draft: createRecordAccessor(
      createTarget(),
      members.map(({ draft }) => draft),
      store,
      true,
    ),
  };
};

const createMemberAccessors = (
  name: string,
  place: PartLayout,
  store: WordStore,
  ghosts: WordStore,
): Accessors<RecordMember> => {
  if (place.kind === "value")
    return { view: { name, value: place }, draft: { name, value: place } };
  if (place.kind === "array") {
    const { view, draft } = createArrayAccessors(place, store);
    return { view: { name, array: view }, draft: { name, array: draft } };
  }
  const { view, draft } = createPartAccessors(place, store, ghosts);
  const isOfLists =
    place.kind === "map" &&
    place.items.every((item) => item.kind === "array" && item.schema.kind === "list");
  const assigned = isOfLists
    ? { assign: (value: unknown) => assignLists(place, draft as Lists, value) }
    : {};
  return { view: { name, part: view }, draft: { name, part: draft, ...assigned } };
};

type Lists = Record<string, unknown>;

/** A map of lists may be assigned as a map of other values may, though each list lies by itself. */
const assignLists = ({ keys }: MapLayout, draft: Lists, value: unknown): void => {
  if (value === draft) return;
  const names = keys.values.map(String);
  const isAlike =
    typeof value === "object" && value !== null && Array.isArray(value) === isDense(keys);
  if (!isAlike || Object.keys(value).length !== names.length)
    throw new SpecRuleError("a map by other keys");
  for (const name of names) draft[name] = (value as Lists)[name];
};

/** A map whose values are lists or maps of values has no parts to hold: its keys become the fields of a record. */
const createKeyedAccessors = (
  names: readonly string[],
  { keys, items }: MapLayout,
  store: WordStore,
  ghosts: WordStore,
): Accessors<object> =>
  createRecordAccessors({ kind: "record", ghost: false, names, fields: items }, store, ghosts, () =>
    makeStrictMap(keys, isDense(keys) ? [] : {}),
  );

const createPartAccessors = (
  place: Exclude<PartLayout, { kind: "value" | "array" }>,
  store: WordStore,
  ghosts: WordStore,
): Accessors<object> => {
  switch (place.kind) {
    case "record":
      return createRecordAccessors(place, store, ghosts);
    case "bits":
      return createBitsetAccessors(place, store);
    case "slots":
      return createSlotsAccessors(place, store);
    case "queues":
      return createQueuesAccessors(place, store);
    case "map": {
      const names = place.keys.values.map(String);
      if (place.items.some((item) => item.kind === "array"))
        return createKeyedAccessors(names, place, store, ghosts);
      const items = (place.items as (typeof place)[]).map((item) =>
        createPartAccessors(item, store, ghosts),
      );
      const holder = (faces: readonly object[]) =>
        Object.freeze(
          makeStrictMap(
            place.keys,
            isDense(place.keys)
              ? [...faces]
              : Object.fromEntries(faces.map((face, i) => [names[i], face])),
          ),
        );
      return {
        view: holder(items.map(({ view }) => view)),
        draft: holder(items.map(({ draft }) => draft)),
      };
    }
  }
};

type State = Readonly<Record<string, unknown>>;

interface StateAccessors extends Accessors<State> {
  /** The view that guards and parameters get: reading a ghost through it is an error. */
  readonly guardView: State;
}

const accessorsByLayout = new WeakMap<RecordLayout, Map<WordStore, StateAccessors>>();
const layoutsByView = new WeakMap<object, RecordLayout>();

const createStateAccessors = (root: RecordLayout, store: WordStore): StateAccessors => {
  const { view, draft } = createRecordAccessors(
    root,
    store,
    store === currentStore ? currentGhostStore : store,
  ) as Accessors<State>;
  layoutsByView.set(view, root);
  let seen = findGhosts(root).length === 0 ? view : undefined;
  return {
    view,
    draft,
    get guardView() {
      return (seen ??= createRecordAccessors(root, store, hiddenGhostStore).view as State);
    },
  };
};

/** The faces of a whole state: one of each for a layout and a store. */
export const getAccessors = (root: RecordLayout, store: WordStore): StateAccessors => {
  const byStore = accessorsByLayout.get(root) ?? new Map<WordStore, StateAccessors>();
  accessorsByLayout.set(root, byStore);
  const faces = byStore.get(store) ?? createStateAccessors(root, store);
  byStore.set(store, faces);
  return faces;
};

/** The layout of the state that a view from `facesOf` shows. */
export const getViewLayout = (view: unknown): RecordLayout => layoutsByView.get(view as object)!;
