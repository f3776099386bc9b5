// Undoes what JSON changes in a state. capture.ts lists the repairs, and a snapshot carries them.
import type { Path } from "../json-check.ts";

/** A trait that the value at a path had before it became JSON. This is a stored format. */
export type Repair =
  | readonly [path: Path, kind: "no prototype" | "negative zero" | Integrity]
  /** It was the same object as the one at `original`. */
  | readonly [path: Path, kind: "alias", original: Path]
  /** It had these fields in this order, and some of them were undefined. */
  | readonly [path: Path, kind: "fields", names: readonly string[]];

/** How far an object is protected from changes. */
type Integrity = "frozen" | "sealed" | "not extensible";

/** Describes an object that is not extensible. */
export const getIntegrity = (object: object): Integrity => {
  if (Object.isFrozen(object)) return "frozen";
  return Object.isSealed(object) ? "sealed" : "not extensible";
};

type Container = Record<string | number, unknown>;

const isContainer = (value: unknown): value is Container =>
  typeof value === "object" && value !== null;

/** Edits a value that was parsed from JSON, and returns it. */
export const applyRepairs = <T>(root: T, repairs: readonly Repair[]): T => {
  const holder = { root };
  // A release without manifests passes them on unchanged, so a path may no longer exist.
  const follow = (path: Path): unknown =>
    path.reduce<unknown>(
      (part, step) => (isContainer(part) && Object.hasOwn(part, step) ? part[step] : undefined),
      root,
    );
  const replace = (path: Path, value: unknown): void => {
    const parent = (path.length === 0 ? holder : follow(path.slice(0, -1))) as Container;
    parent[path.at(-1) ?? "root"] = value;
  };
  // These come last, because they would prevent the other repairs.
  const protections: (() => void)[] = [];
  for (const [path, kind, detail] of repairs) {
    const value = follow(path);
    if (kind === "negative zero" && value === 0) replace(path, -0);
    if (!isContainer(value)) continue;
    if (kind === "no prototype") Object.setPrototypeOf(value, null);
    else if (kind === "alias") replace(path, follow(detail) ?? value);
    else if (kind === "fields") restoreFields(value, detail);
    else if (kind === "frozen") protections.push(() => Object.freeze(value));
    else if (kind === "sealed") protections.push(() => Object.seal(value));
    else if (kind === "not extensible") protections.push(() => Object.preventExtensions(value));
  }
  for (const protect of protections) protect();
  return holder.root;
};

const UNDEFINED_FIELD = { value: undefined, enumerable: true, writable: true, configurable: true };

const restoreFields = (object: Container, names: readonly string[]): void => {
  for (const name of names) {
    const field = Object.getOwnPropertyDescriptor(object, name) ?? UNDEFINED_FIELD;
    delete object[name];
    Object.defineProperty(object, name, field);
  }
};
