// Splits JSON or EDN into its records, however they are spread over lines, and whether or not one array holds them all.
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Line } from "./read-lines.ts";

export class RecordSplitter {
  private readonly file: string;
  private readonly onRecord: (record: Line) => void;
  /** The line that opened the array of all records, while it is open. */
  private arrayLine: number | undefined;
  /** The text of the current record in earlier lines. */
  private record: { readonly number: number; text: string } | undefined;
  private depth = 0;
  private isInString = false;

  /** `onRecord` gets the text of each record, with the number of its first line. */
  constructor(file: string, onRecord: (record: Line) => void) {
    this.file = file;
    this.onRecord = onRecord;
  }

  add({ number, text }: Line): void {
    let start = 0;
    for (let i = 0; i < text.length; i++) {
      const char = text[i];
      if (char === ";" && !this.isInString) break;
      if (!this.record) {
        if (this.skipsBetweenRecords(char, number)) continue;
        this.record = { number, text: "" };
        start = i;
      }
      if (char === "\\") i++;
      else if (char === '"') this.isInString = !this.isInString;
      else if (this.isInString) continue;
      else if (char === "{" || char === "[" || char === "(") this.depth++;
      else if ((char === "}" || char === "]" || char === ")") && --this.depth <= 0)
        this.emit(text.slice(start, i + 1), false);
    }
    if (this.record) this.record.text += `${text.slice(start)}\n`;
  }

  /** An unfinished record is passed on, so that its parser can say what is wrong with it. */
  end(): void {
    if (this.record) this.emit("", true);
    if (this.arrayLine !== undefined)
      throw new SpecError(
        `${this.file}:${this.arrayLine}: the array that begins here has no end. The file may be cut off.`,
      );
  }

  private skipsBetweenRecords(char: string, line: number): boolean {
    if (this.arrayLine === undefined && (char === "[" || char === "(")) this.arrayLine = line;
    else if (this.arrayLine !== undefined && (char === "]" || char === ")"))
      this.arrayLine = undefined;
    else return /[\s,]/.test(char);
    return true;
  }

  private emit(rest: string, isOpen: boolean): void {
    const { number, text } = this.record as { number: number; text: string };
    this.record = undefined;
    this.depth = 0;
    this.onRecord({ number, text: (text + rest).trimEnd(), isUnterminated: isOpen });
  }
}
