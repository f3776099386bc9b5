// Lists that travel in pages. A node answers each request with one page, so that a large store
// neither exceeds a frame nor stalls the node. The command's method collects the pages.
//
// A page does not say whether more follow, because clients of 0.12.0 reject an unknown field. So a
// list ends with the first page that is not full, and one with a limit asks for one item too many.
import { z } from "zod";
import type { FieldTypes, Tagged } from "./schema.ts";

/** The items in one request. Every store's field `most` must allow this many. */
const PAGE_SIZE = 1_000;

/** Describes the pages of a command that has the field `most`. */
export interface Paging<Item> {
  /** The field of the result that holds the items, such as `keys`. */
  readonly field: string;
  /** Returns the fields of the command that ask for the items after this one. */
  continueAfter(item: Item): object;
  /** Recognizes that item in the next page, if those fields cannot leave it out. */
  isRepeat?(item: Item, last: Item): boolean;
}

/** The pages of a command that has the field `after`, and returns `keys`. */
export const PAGES_OF_KEYS: Paging<string> = {
  field: "keys",
  continueAfter: (after) => ({ after }),
};

const pagings = new WeakMap<z.ZodType, Paging<unknown>>();

/** Returns the type for a field called `most`, which makes its command's method collect pages. */
export const pageLimit = <T extends z.ZodType, Item>(type: T, paging: Paging<Item>): T => {
  pagings.set(type, paging);
  return type;
};

/** Adds `more` to the type of a page's result. Only the method sets it, and only if it had a limit. */
export const withMore = <F extends FieldTypes>(
  fields: F,
): F & { readonly more: z.ZodOptional<z.ZodBoolean> } => fields as never;

export const findPaging = ({ most }: FieldTypes): Paging<unknown> | undefined =>
  most && pagings.get(most);

/** Returns the fields as the caller of the method sees them, whose limit is not that of a page. */
export const withListLimit = (fields: FieldTypes): FieldTypes => {
  const paging = findPaging(fields);
  if (paging === undefined) return fields;
  const description = `maximum number of ${paging.field} (default: all)`;
  return { ...fields, most: z.int().min(0).optional().describe(description) };
};

/** Returns the whole list, or the first result that is no page, such as a refusal. */
export const collectPages = async (
  { field, continueAfter, isRepeat }: Paging<unknown>,
  command: Tagged & { readonly most?: number | undefined },
  request: (command: Tagged) => Promise<unknown>,
): Promise<unknown> => {
  const { most } = command;
  // The node says what is wrong with such a limit.
  if (most !== undefined && !(Number.isSafeInteger(most) && most >= 0)) return request(command);
  const wanted = (most ?? Number.POSITIVE_INFINITY) + 1;
  const items: unknown[] = [];
  for (;;) {
    const last = items.at(-1);
    const mayRepeat = last !== undefined && isRepeat !== undefined;
    const size = Math.min(PAGE_SIZE, wanted - items.length + (mayRepeat ? 1 : 0));
    const position = last === undefined ? {} : continueAfter(last);
    const result = (await request({ ...command, ...position, most: size } as Tagged)) as object;
    const page: unknown = Reflect.get(result, field);
    if (!Array.isArray(page)) return result;
    items.push(...page.filter((item) => !(mayRepeat && isRepeat(item, last))));
    if (page.length === size && items.length < wanted) continue;
    if (most === undefined) return { ...result, [field]: items };
    return { ...result, [field]: items.slice(0, most), more: items.length > most };
  }
};
