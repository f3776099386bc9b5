// Rejects options that a function would ignore, such as misspelt ones. An ignored option may be the
// one that asked for protection: `ssl`, `requirepass` or `idempotency_key`.

/** Lists the options of a type. The compiler checks that none is missing. */
export const listOptionNames = <Options>(
  names: Record<keyof NonNullable<Options>, true>,
): readonly string[] => Object.keys(names);

export interface OptionContext {
  /** The option that holds these, such as `tls`. */
  readonly within?: string;
  /** The keys of the option `config`. An option with such a name was probably meant for it. */
  readonly configNames?: readonly string[];
}

/** @throws RangeError if `options` has a key that is not among `names`, unless it is undefined. */
export const rejectUnknownOptions = (
  options: object | undefined,
  names: readonly string[],
  context?: OptionContext,
): void => {
  for (const key in options) {
    const isKnown = names.includes(key) || options[key as keyof object] === undefined;
    if (!isKnown && Object.hasOwn(options, key))
      throw new RangeError(describeUnknownOption(key, names, context));
  }
};

const describeUnknownOption = (
  key: string,
  names: readonly string[],
  { within, configNames = [] }: OptionContext = {},
): string => {
  const prefix = within === undefined ? "" : `${within}.`;
  const problem = `${prefix}${key}: there is no such option.`;
  const meant = findSimilarName(key, [...names, ...configNames]);
  if (meant !== undefined)
    return `${problem} Did you mean ${names.includes(meant) ? prefix : "config."}${meant}?`;
  return `${problem} ${names.length === 0 ? "This call takes none." : `Use one of: ${names.join(", ")}.`}`;
};

const MIN_SHARED_LETTERS = 3;

/** Returns the name that shares the longest beginning with `key`, and of several the shortest. */
const findSimilarName = (key: string, names: readonly string[]): string | undefined => {
  const shortestFirst = [...names].sort((one, other) => one.length - other.length);
  for (let length = key.length; length >= Math.min(key.length, MIN_SHARED_LETTERS); length--) {
    const prefix = key.slice(0, length).toLowerCase();
    const similar = shortestFirst.find((name) => name.toLowerCase().startsWith(prefix));
    if (similar !== undefined) return similar;
  }
  return undefined;
};

/**
 * Returns an option that is true, false or omitted. Text such as "false" from the environment, or a
 * null from a file of settings, must not open a port or create a log.
 */
export const readBooleanOption = (name: string, value: unknown): boolean | undefined => {
  if (value === undefined || typeof value === "boolean") return value;
  throw new RangeError(`${name}: expected true or false, but got ${JSON.stringify(value)}`);
};
