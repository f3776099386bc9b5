// A map from request ids to values, as plain data. A string key made of session and sequence number
// would be simpler, but V8 interns every such key. Adding and deleting large numeric keys is slow
// too, so consecutive sequence numbers share a page.

import { defineLimit } from "../../runtime/limit.ts";
import type { RequestId } from "../protocol.ts";

const PAGE_SIZE = defineLimit("requests.pageSize", 32, { tiny: 1 });

/** Pages by session. No page ends in null, so that tables with equal content are deeply equal. */
export type RequestTable<T> = Record<
  string,
  { size: number; readonly pages: Record<number, (T | null)[]> }
>;

/** Sets a request's value. Returns whether the request is new to the table. */
export const putRequest = <T>(
  table: RequestTable<T>,
  { session, seq }: RequestId,
  item: T,
): boolean => {
  const sessionTable = (table[session] ??= { size: 0, pages: {} });
  const page = (sessionTable.pages[Math.floor(seq / PAGE_SIZE.value)] ??= []);
  while (page.length <= seq % PAGE_SIZE.value) page.push(null);
  const isNew = page[seq % PAGE_SIZE.value] === null;
  page[seq % PAGE_SIZE.value] = item;
  if (isNew) sessionTable.size++;
  return isNew;
};

/** Removes a request and returns its value, if it had one. */
export const removeRequest = <T>(
  table: RequestTable<T>,
  { session, seq }: RequestId,
): T | undefined => {
  const sessionTable = table[session];
  const page = sessionTable?.pages[Math.floor(seq / PAGE_SIZE.value)];
  const item = page?.[seq % PAGE_SIZE.value] ?? undefined;
  if (item === undefined) return undefined;
  page[seq % PAGE_SIZE.value] = null;
  while (page.length > 0 && page[page.length - 1] === null) page.pop();
  if (--sessionTable.size === 0) delete table[session];
  else if (page.length === 0) delete sessionTable.pages[Math.floor(seq / PAGE_SIZE.value)];
  return item;
};

export const listRequests = <T>(table: RequestTable<T>): T[] =>
  Object.values(table).flatMap(({ pages }) =>
    Object.values(pages).flatMap((page) => page.filter((item) => item !== null)),
  );
