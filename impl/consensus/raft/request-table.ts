// A table of requests, as plain data. One text of session and number would be simpler, but V8 interns every such key. It is also slow
// to add and delete large numbers as keys, so neighbours share a page.
import type { RequestId } from "../../kit/protocol.ts";

const PAGE_SIZE = 32;

/** No page ends in null, so that equal tables are equal data. */
export type RequestTable<T> = Record<
  string,
  { size: number; readonly pages: Record<number, (T | null)[]> }
>;

/** Whether the request is new to the table. */
export const putRequest = <T>(
  table: RequestTable<T>,
  { session, seq }: RequestId,
  item: T,
): boolean => {
  const own = (table[session] ??= { size: 0, pages: {} });
  const page = (own.pages[Math.floor(seq / PAGE_SIZE)] ??= []);
  while (page.length <= seq % PAGE_SIZE) page.push(null);
  const isNew = page[seq % PAGE_SIZE] === null;
  page[seq % PAGE_SIZE] = item;
  if (isNew) own.size++;
  return isNew;
};

/** Gives what the table had for the request. */
export const removeRequest = <T>(
  table: RequestTable<T>,
  { session, seq }: RequestId,
): T | undefined => {
  const own = table[session];
  const page = own?.pages[Math.floor(seq / PAGE_SIZE)];
  const item = page?.[seq % PAGE_SIZE] ?? undefined;
  if (item === undefined) return undefined;
  page[seq % PAGE_SIZE] = null;
  while (page.length > 0 && page[page.length - 1] === null) page.pop();
  if (--own.size === 0) delete table[session];
  else if (page.length === 0) delete own.pages[Math.floor(seq / PAGE_SIZE)];
  return item;
};

export const listRequests = <T>(table: RequestTable<T>): T[] =>
  Object.values(table).flatMap(({ pages }) =>
    Object.values(pages).flatMap((page) => page.filter((item) => item !== null)),
  );
