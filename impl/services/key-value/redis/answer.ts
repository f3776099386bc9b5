// What clients are answered, and its bytes in both versions of the protocol (RESP2 and RESP3).
import type { Reply } from "../reply.ts";
import { bytesOf, isText } from "../texts.ts";

/** More than the store says: what the server tells of itself, and that a transaction was not done. */
export type Answer =
  | Reply
  | readonly Answer[]
  | { readonly map: readonly (readonly [name: string, value: Answer])[] }
  | { readonly report: string }
  | { readonly none: "transaction" };

export type Version = 2 | 3;

/** Text, and bytes that are no text, in the order in which they are sent. */
export type Parts = (string | Buffer)[];

export const encoded = (answers: readonly Answer[], version: Version): Parts => {
  const parts: Parts = [""];
  for (const answer of answers) write(parts, answer, version);
  return parts;
};

const add = (parts: Parts, text: string): void => {
  const last = parts.length - 1;
  if (typeof parts[last] === "string") parts[last] += text;
  else parts.push(text);
};

const write = (parts: Parts, answer: Answer, version: Version): void => {
  if (typeof answer === "string") writeValue(parts, answer);
  else if (typeof answer === "number") add(parts, `:${answer}\r\n`);
  else if (answer === null) add(parts, version === 3 ? "_\r\n" : "$-1\r\n");
  else if (isList(answer)) {
    add(parts, `*${answer.length}\r\n`);
    for (const one of answer) write(parts, one, version);
  } else if ("status" in answer) add(parts, `+${answer.status}\r\n`);
  else if ("error" in answer) add(parts, `-${answer.error.replaceAll(/[\r\n]/g, " ")}\r\n`);
  else if ("integer" in answer) add(parts, `:${answer.integer}\r\n`);
  else if ("none" in answer) add(parts, version === 3 ? "_\r\n" : "*-1\r\n");
  else if ("report" in answer) {
    const text = version === 3 ? `txt:${answer.report}` : answer.report;
    add(parts, `${version === 3 ? "=" : "$"}${Buffer.byteLength(text)}\r\n${text}\r\n`);
  } else {
    add(parts, version === 3 ? `%${answer.map.length}\r\n` : `*${2 * answer.map.length}\r\n`);
    for (const entry of answer.map) for (const one of entry) write(parts, one, version);
  }
};

const isList = (answer: Answer): answer is readonly Answer[] => Array.isArray(answer);

const writeValue = (parts: Parts, value: string): void => {
  if (isText(value)) return add(parts, `$${Buffer.byteLength(value)}\r\n${value}\r\n`);
  const bytes = bytesOf(value);
  add(parts, `$${bytes.length}\r\n`);
  parts.push(bytes, "\r\n");
};
