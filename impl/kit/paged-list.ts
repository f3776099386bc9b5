// Lists that travel in pages. A node answers each request with one page, so that a large store
// neither exceeds a frame nor stalls the node. The command's method collects the pages.
//
// An ordinary page does not say whether more follow, because clients of earlier releases reject an
// unknown field. So a list ends with the first page that is not full, and one with a limit asks for
// one item too many.
import { z } from "zod";
import type { FieldTypes, Tagged, Variants } from "./schema.ts";

/** The keys in one request. A store's field `most` must allow this many. */
export const KEYS_PER_PAGE = 1_000;

/** One call of a list's method. */
export interface ListCall {
  readonly command: Tagged;
  /** How many items are needed, which is `Infinity` for all. */
  readonly wanted: number;
  /** The commands of the protocol. */
  readonly commands: Variants;
  /** Sends any of those commands. */
  request(command: Tagged): Promise<unknown>;
}

/** Says how to read the list of a command that has the field `most`. */
export interface Paging {
  /** The field of the result that holds the items, such as `keys`. */
  readonly field: string;
  /** Returns a result with all items or at least the wanted ones, or a result that is no list. */
  collect(call: ListCall): Promise<unknown>;
}

export interface PageOfKeys extends Tagged {
  readonly keys?: readonly string[];
  /** Set if the node has cut the page short because of its size. */
  readonly more?: boolean;
}

export const isLastPage = ({ keys = [], more }: PageOfKeys, most: number): boolean =>
  keys.length < most && !more;

/** The pages of a command that has the field `after`, and returns `keys`. Each is its own read. */
export const PAGES_OF_KEYS: Paging = {
  field: "keys",
  collect: async ({ command, wanted, request }) => {
    const keys: string[] = [];
    for (;;) {
      const most = Math.min(KEYS_PER_PAGE, wanted - keys.length);
      const position = keys.length === 0 ? {} : { after: keys.at(-1) };
      const next = { ...command, ...position, most };
      const page = (await request(next)) as PageOfKeys;
      if (page.keys === undefined) return page;
      keys.push(...page.keys);
      if (isLastPage(page, most) || keys.length >= wanted) return { type: page.type, keys };
    }
  },
};

const pagings = new WeakMap<z.ZodType, Paging>();

/** Returns the type for a field called `most`, which makes its command's method collect pages. */
export const pageLimit = <T extends z.ZodType>(type: T, paging: Paging): T => {
  pagings.set(type, paging);
  return type;
};

/** Adds `more` to the type of a page's result. Only the method sets it, and only if it had a limit. */
export const withMore = <F extends FieldTypes>(
  fields: F,
): F & { readonly more: z.ZodOptional<z.ZodBoolean> } => fields as never;

export const findPaging = ({ most }: FieldTypes): Paging | undefined => most && pagings.get(most);

/** Returns the fields as the caller of the method sees them, whose limit is not that of a page. */
export const withListLimit = (fields: FieldTypes): FieldTypes => {
  const paging = findPaging(fields);
  if (paging === undefined) return fields;
  const description = `maximum number of ${paging.field} (default: all)`;
  return { ...fields, most: z.int().min(0).optional().describe(description) };
};

/** Returns the list up to the command's `most`, or a result that is no list, such as `moved`. */
export const collectList = async (
  { field, collect }: Paging,
  call: Omit<ListCall, "wanted">,
): Promise<unknown> => {
  const { most } = call.command as { readonly most?: number };
  // The node says what is wrong with such a limit.
  if (most !== undefined && !(Number.isSafeInteger(most) && most >= 0))
    return call.request(call.command);
  const wanted = (most ?? Number.POSITIVE_INFINITY) + 1;
  const result = (await collect({ ...call, wanted })) as object;
  const items: unknown = Reflect.get(result, field);
  if (most === undefined || !Array.isArray(items)) return result;
  return { ...result, [field]: items.slice(0, most), more: items.length > most };
};
