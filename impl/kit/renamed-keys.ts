// Keys of user-written objects that have a new name, and whose deprecated name still works.

/** Maps each current name to the deprecated one. */
export type RenamedKeys = Readonly<Record<string, string>>;

/**
 * Holds the values that `resolveRenamedKeys` gave to both names. A spread copies it, which shows
 * that `{ ...raft, standing }` overrides a handler and does not declare it twice.
 */
const INHERITED = Symbol.for("quorate.renamedKeys");

type Values = Record<string, unknown>;

/**
 * Reads a key under whichever name the object sets.
 * @throws TypeError if it sets the two names to different values.
 */
export const readRenamedKey = <T extends object, K extends keyof T & string>(
  owner: string,
  object: T,
  name: K,
  deprecatedName: string,
): T[K] => {
  const inherited: unknown = (object as { [INHERITED]?: Values })[INHERITED]?.[name];
  const [current, deprecated] = [object[name], object[deprecatedName as K]];
  if (deprecated === inherited || deprecated === current) return current;
  if (current === inherited) return deprecated;
  throw new TypeError(
    `${owner} has both ${name} and its deprecated name ${deprecatedName}. Remove ${deprecatedName}.`,
  );
};

/** Returns a copy in which each renamed key can be read under both names. */
export const resolveRenamedKeys = <T extends object>(
  owner: string,
  object: T,
  renamed: RenamedKeys,
): T => {
  const values: Values = {};
  for (const [name, deprecatedName] of Object.entries(renamed)) {
    if (!(name in object || deprecatedName in object)) continue;
    values[name] = readRenamedKey(owner, object as Values, name, deprecatedName);
    values[deprecatedName] = values[name];
  }
  return { ...object, ...values, [INHERITED]: values };
};
