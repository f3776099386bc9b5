// The server's answers, and their encoding in both versions of the Redis protocol (RESP2 and
// RESP3).

import { isText, textToBytes } from "../../storage/key-value/binary-text.ts";
import type { Reply } from "../../storage/key-value/reply.ts";

/**
 * A store reply, or a type that only the server produces: a map, a verbatim string (`report`), or
 * the null reply of an aborted transaction.
 */
export type Answer =
  | Reply
  | readonly Answer[]
  | { readonly map: readonly (readonly [name: string, value: Answer])[] }
  | { readonly report: string }
  | { readonly none: "transaction" };

export type RespVersion = 2 | 3;

/** Output in the order of sending. Adjacent text is joined, and binary values are separate. */
export type OutputChunks = (string | Buffer)[];

export const encodeAnswers = (answers: readonly Answer[], version: RespVersion): OutputChunks => {
  const chunks: OutputChunks = [""];
  for (const answer of answers) writeAnswer(chunks, answer, version);
  return chunks;
};

const appendText = (chunks: OutputChunks, text: string): void => {
  const last = chunks.length - 1;
  if (typeof chunks[last] === "string") chunks[last] += text;
  else chunks.push(text);
};

const writeAnswer = (chunks: OutputChunks, answer: Answer, version: RespVersion): void => {
  if (typeof answer === "string") writeValue(chunks, answer);
  else if (typeof answer === "number") appendText(chunks, `:${answer}\r\n`);
  else if (answer === null) appendText(chunks, version === 3 ? "_\r\n" : "$-1\r\n");
  else if (isList(answer)) {
    appendText(chunks, `*${answer.length}\r\n`);
    for (const item of answer) writeAnswer(chunks, item, version);
  } else if ("status" in answer) appendText(chunks, `+${answer.status}\r\n`);
  else if ("error" in answer) appendText(chunks, `-${answer.error.replaceAll(/[\r\n]/g, " ")}\r\n`);
  else if ("integer" in answer) appendText(chunks, `:${answer.integer}\r\n`);
  else if ("none" in answer) appendText(chunks, version === 3 ? "_\r\n" : "*-1\r\n");
  else if ("report" in answer) {
    const text = version === 3 ? `txt:${answer.report}` : answer.report;
    appendText(chunks, `${version === 3 ? "=" : "$"}${Buffer.byteLength(text)}\r\n${text}\r\n`);
  } else {
    appendText(
      chunks,
      version === 3 ? `%${answer.map.length}\r\n` : `*${2 * answer.map.length}\r\n`,
    );
    for (const entry of answer.map) for (const item of entry) writeAnswer(chunks, item, version);
  }
};

const isList = (answer: Answer): answer is readonly Answer[] => Array.isArray(answer);

const writeValue = (chunks: OutputChunks, value: string): void => {
  if (isText(value)) return appendText(chunks, `$${Buffer.byteLength(value)}\r\n${value}\r\n`);
  const bytes = textToBytes(value);
  appendText(chunks, `$${bytes.length}\r\n`);
  chunks.push(bytes, "\r\n");
};
