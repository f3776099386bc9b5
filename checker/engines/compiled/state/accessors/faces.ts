// The state as recipes see it: a tree of faces over one store.
import { isDense } from "../../../../model/definition/schema.ts";
import type { MapPlace, Place, RecordPlace } from "../encoding/layout.ts";
import { ghostsIn } from "../encoding/masks.ts";
import { current, Refusal, type Store } from "../encoding/words.ts";
import { arrayFaces } from "./array-faces.ts";
import { bitsFaces } from "./bits-faces.ts";
import { currentGhosts, hiddenGhosts } from "./ghost-stores.ts";
import { queuesFaces } from "./queues-faces.ts";
import { type Member, recordFace } from "./record-faces.ts";
import { slotsFaces } from "./slots-faces.ts";
import { strictMap, strictRecord } from "./strict-faces.ts";

interface Faces<T> {
  readonly view: T;
  readonly draft: T;
}

/** `ghosts` is the store of the ghosts in it. */
const recordFaces = (
  place: RecordPlace,
  outer: Store,
  ghosts: Store,
  createTarget = strictRecord,
): Faces<object> => {
  const store = place.ghost ? ghosts : outer;
  const members = place.fields.map((field, i) => memberFaces(place.names[i], field, store, ghosts));
  return {
    view: recordFace(
      createTarget(),
      members.map(({ view }) => view),
      store,
      false,
    ),
    draft: recordFace(
      createTarget(),
      members.map(({ draft }) => draft),
      store,
      true,
    ),
  };
};

const memberFaces = (name: string, place: Place, store: Store, ghosts: Store): Faces<Member> => {
  if (place.kind === "value")
    return { view: { name, value: place }, draft: { name, value: place } };
  if (place.kind === "array") {
    const { view, draft } = arrayFaces(place, store);
    return { view: { name, array: view }, draft: { name, array: draft } };
  }
  const { view, draft } = partFaces(place, store, ghosts);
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
const assignLists = ({ keys }: MapPlace, draft: Lists, value: unknown): void => {
  if (value === draft) return;
  const names = keys.values.map(String);
  const isAlike =
    typeof value === "object" && value !== null && Array.isArray(value) === isDense(keys);
  if (!isAlike || Object.keys(value).length !== names.length)
    throw new Refusal("a map by other keys");
  for (const name of names) draft[name] = (value as Lists)[name];
};

/** A map whose values are lists or maps of values has no parts to hold: its keys become the fields of a record. */
const keyedFaces = (
  names: readonly string[],
  { keys, items }: MapPlace,
  store: Store,
  ghosts: Store,
): Faces<object> =>
  recordFaces({ kind: "record", ghost: false, names, fields: items }, store, ghosts, () =>
    strictMap(keys, isDense(keys) ? [] : {}),
  );

const partFaces = (
  place: Exclude<Place, { kind: "value" | "array" }>,
  store: Store,
  ghosts: Store,
): Faces<object> => {
  switch (place.kind) {
    case "record":
      return recordFaces(place, store, ghosts);
    case "bits":
      return bitsFaces(place, store);
    case "slots":
      return slotsFaces(place, store);
    case "queues":
      return queuesFaces(place, store);
    case "map": {
      const names = place.keys.values.map(String);
      if (place.items.some((item) => item.kind === "array"))
        return keyedFaces(names, place, store, ghosts);
      const items = (place.items as (typeof place)[]).map((item) => partFaces(item, store, ghosts));
      const holder = (faces: readonly object[]) =>
        Object.freeze(
          strictMap(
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

interface StateFaces extends Faces<State> {
  /** The view that guards and parameters get: reading a ghost through it is an error. */
  readonly seen: State;
}

const known = new WeakMap<RecordPlace, Map<Store, StateFaces>>();
const rootPlaces = new WeakMap<object, RecordPlace>();

const stateFaces = (root: RecordPlace, store: Store): StateFaces => {
  const { view, draft } = recordFaces(
    root,
    store,
    store === current ? currentGhosts : store,
  ) as Faces<State>;
  rootPlaces.set(view, root);
  let seen = ghostsIn(root).length === 0 ? view : undefined;
  return {
    view,
    draft,
    get seen() {
      return (seen ??= recordFaces(root, store, hiddenGhosts).view as State);
    },
  };
};

/** The faces of a whole state: one of each for a layout and a store. */
export const facesOf = (root: RecordPlace, store: Store): StateFaces => {
  const byStore = known.get(root) ?? new Map<Store, StateFaces>();
  known.set(root, byStore);
  const faces = byStore.get(store) ?? stateFaces(root, store);
  byStore.set(store, faces);
  return faces;
};

/** The layout of the state that a view from `facesOf` shows. */
export const rootPlaceOf = (view: unknown): RecordPlace => rootPlaces.get(view as object)!;
