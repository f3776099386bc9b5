// The type of values that a protocol carries without looking inside.
import { type Domain, type Id, ids } from "../types/domain.ts";

declare const payload: unique symbol;

/** A value of `opaque`. Handlers can only store it, send it, compare it and use it as a key. Clients see a `T`. */
export type Opaque<Name extends string, T = string> = Id<Name> & { readonly [payload]: T };

/**
 * Any value that a system carries without looking inside, such as a key. The checker tries `checkedValues` different ones.
 * Clients give a string, or the JSON that you name: `opaque<{ title: string }>("post", 2)`.
 */
export const opaque = <T = string, const Name extends string = string>(
  name: Name,
  checkedValues: number,
): NoInfer<Domain<Opaque<Name, T>>> => Object.assign(ids(name, checkedValues), { isOpaque: true }) as never;

export const isOpaque = (type: unknown): boolean => (type as { readonly isOpaque?: boolean })?.isOpaque === true;
