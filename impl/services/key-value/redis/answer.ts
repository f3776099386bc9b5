// What clients are answered, and its bytes in both versions of the protocol (RESP2 and RESP3).

import { isText, textToBytes } from "../binary-text.ts";
import type { Reply } from "../reply.ts";

/** More than the store says: what the server tells of itself, and that a transaction was not done. */
export type Answer =
  | Reply
  | readonly Answer[]
  | { readonly map: readonly (readonly [name: string, value: Answer])[] }
  | { readonly report: string }
  | { readonly none: "transaction" };

export type RespVersion = 2 | 3;

/** Text, and bytes that are no text, in the order in which they are sent. */
export type OutputChunks = (string | Buffer)[];

export const encodeAnswers = (answers: readonly Answer[], version: RespVersion): OutputChunks => {
  const parts: OutputChunks = [""];
  for (const answer of answers) writeAnswer(parts, answer, version);
  return parts;
};

const appendText = (parts: OutputChunks, text: string): void => {
  const last = parts.length - 1;
  if (typeof parts[last] === "string") parts[last] += text;
  else parts.push(text);
};

const writeAnswer = (parts: OutputChunks, answer: Answer, version: RespVersion): void => {
  if (typeof answer === "string") writeValue(parts, answer);
  else if (typeof answer === "number") appendText(parts, `:${answer}\r\n`);
  else if (answer === null) appendText(parts, version === 3 ? "_\r\n" : "$-1\r\n");
  else if (isList(answer)) {
    appendText(parts, `*${answer.length}\r\n`);
    for (const one of answer) writeAnswer(parts, one, version);
  } else if ("status" in answer) appendText(parts, `+${answer.status}\r\n`);
  else if ("error" in answer) appendText(parts, `-${answer.error.replaceAll(/[\r\n]/g, " ")}\r\n`);
  else if ("integer" in answer) appendText(parts, `:${answer.integer}\r\n`);
  else if ("none" in answer) appendText(parts, version === 3 ? "_\r\n" : "*-1\r\n");
  else if ("report" in answer) {
    const text = version === 3 ? `txt:${answer.report}` : answer.report;
    appendText(parts, `${version === 3 ? "=" : "$"}${Buffer.byteLength(text)}\r\n${text}\r\n`);
  } else {
    appendText(
      parts,
      version === 3 ? `%${answer.map.length}\r\n` : `*${2 * answer.map.length}\r\n`,
    );
    for (const entry of answer.map) for (const one of entry) writeAnswer(parts, one, version);
  }
};

const isList = (answer: Answer): answer is readonly Answer[] => Array.isArray(answer);

const writeValue = (parts: OutputChunks, value: string): void => {
  if (isText(value)) return appendText(parts, `$${Buffer.byteLength(value)}\r\n${value}\r\n`);
  const bytes = textToBytes(value);
  appendText(parts, `$${bytes.length}\r\n`);
  parts.push(bytes, "\r\n");
};
