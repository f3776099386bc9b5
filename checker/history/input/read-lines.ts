// The lines of a file as programs on any system write them, a batch at a time, so that a file of any size fits into memory.
import { createReadStream } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";

export interface Line {
  readonly number: number;
  readonly text: string;
  /** The file ends without a line break after it: it may be cut off. */
  readonly isUnterminated: boolean;
}

/** UTF-8, or UTF-16 where the file begins with its mark. `-` is the standard input. */
export async function* readLines(file: string, cwd: string): AsyncIterable<readonly Line[]> {
  const stream =
    file === "-" ? process.stdin : createReadStream(resolve(cwd, file), { highWaterMark: 1 << 18 });
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let rest = "";
  let number = 0;
  const cut = (text: string): Line[] => {
    // A line break of Windows may be cut in two.
    const all = rest + text;
    const isCut = all.endsWith("\r");
    const lines = (isCut ? all.slice(0, -1) : all).split(/\r\n|\r|\n/);
    rest = (lines.pop() ?? "") + (isCut ? "\r" : "");
    return lines.map((line) => ({ number: ++number, text: line, isOpen: false }));
  };
  try {
    for await (const chunk of stream) {
      decoder ??= new TextDecoder(detectEncoding(chunk as Buffer), { fatal: true });
      yield cut(decoder.decode(chunk as Buffer, { stream: true }));
    }
    yield cut(decoder?.decode() ?? "");
  } catch (cause) {
    if (cause instanceof TypeError && number >= 0 && decoder)
      throw new SpecError(
        `${file}:${number + 1}: the text after this line is not ${decoder.encoding}. Save the file as UTF-8.`,
      );
    throw new SpecError(
      `cannot read ${file}: ${cause instanceof Error ? cause.message : String(cause)}`,
      { cause },
    );
  }
  if (rest.trim() !== "")
    yield [
      { number: number + 1, text: rest.replace(/\r$/, ""), isUnterminated: !rest.endsWith("\r") },
    ];
}

const detectEncoding = ([first, second]: Buffer): string => {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  return "utf-8";
};

/** What to do with a file that is one array. */
const createArrayFileError = (file: string, line: number): SpecError =>
  new SpecError(
    `${file}:${line}: this is one JSON array. Write one event a line: jq -c '.[]' FILE > events.ndjson`,
  );

/** The value of a line of JSON. */
export const parseJsonLine = (
  { number, text, isUnterminated: isOpen }: Line,
  file: string,
): unknown => {
  try {
    return JSON.parse(text);
  } catch (error) {
    const why =
      error instanceof Error
        ? error.message.replace(/( in JSON)? at position.*|, ".*" is not valid JSON$/s, "")
        : "";
    const shown = text.length > 60 ? `${text.slice(0, 57)}...` : text;
    if (/^\s*\[/.test(text)) throw createArrayFileError(file, number);
    const column = findErrorColumn(text);
    throw new SpecError(
      isOpen && column > text.length
        ? `${file}:${number}: the last line is cut off: ${shown}\nThe program stopped while it wrote. Remove the line, and read the rest.`
        : `${file}:${number}:${column}: expected one JSON value a line. ${why}: ${shown}`,
    );
  }
};

/** Where a text stops being JSON, from 1. Some messages of the parser do not say so, but all tell an end that came too early. */
const findErrorColumn = (text: string): number => {
  const isFineUntil = (end: number): boolean => {
    try {
      JSON.parse(text.slice(0, end));
      return true;
    } catch (error) {
      const { message } = error as Error;
      const position = /position (\d+)/.exec(message)?.[1];
      return message.includes("end of JSON") || (position !== undefined && Number(position) >= end);
    }
  };
  let [low, high] = [0, text.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isFineUntil(middle + 1)) low = middle + 1;
    else high = middle;
  }
  return low + 1;
};
