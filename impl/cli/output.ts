// Everything that the `quorate` command prints goes through this file, which escapes control
// characters and commands for CI runners. So no caller has to know which text came from a user.
//
// Our own colors must get through, but an action named "\u001b[32m" must not. So `colorText` starts
// its codes with a random mark, which no file can contain, and `print` puts in the real characters
// after it has escaped the rest:
//
//   colorText("red", "violated")   returns   "<mark>31mviolated<mark>39m"
//   print(that)                    writes    "\u001b[31mviolated\u001b[39m"
import { inspect } from "node:util";
import { escapeLines } from "../../specs/language/text/escape-text.ts";

const COLOR_MARK = `<color${Math.random()}>`;

/** Styles a text. Only `print` can show the result. */
export const colorText = (color: "green" | "red" | "yellow" | "dim", text: string): string => {
  const [start, end] = inspect.colors[color]!;
  return `${COLOR_MARK}${start}m${text}${COLOR_MARK}${end}m`;
};

/** Escapes a text and writes it. JSON keeps its value. Returns false if the stream's buffer is full. */
export const print = (text: string, stream: NodeJS.WritableStream = process.stdout): boolean =>
  stream.write(escapeLines(text).replaceAll(COLOR_MARK, "\u001b["));

export const printToStderr = (text: string): void => void print(text, process.stderr);

/** For the few texts that must arrive as they are, such as our own commands for a CI runner. */
export const printUnescaped = (
  text: string,
  stream: NodeJS.WritableStream = process.stdout,
): void => void stream.write(text);
