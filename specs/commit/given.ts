/** Returns an optional group of fields, messages or actions if it is enabled, and an empty object otherwise. */
export const given = <P extends object>(isWanted: boolean, part: () => P): P => (isWanted ? part() : ({} as P));
