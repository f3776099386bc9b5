/** What another process needs to go on with a search: the stored states in their order, and how far it was. */
export interface Checkpoint {
  readonly states: number;
  /** The place of a state's parent, or -1, and the state's words: so many integers for each. */
  readonly width: number;
  /** Of the states from one place on, before another. */
  rows(from: number, to: number): Int32Array;
  /** What it is a search of, by what each part is called. */
  readonly of: Readonly<Record<string, string>>;
  /** The rest; can be written as JSON. */
  readonly progress: unknown;
}
