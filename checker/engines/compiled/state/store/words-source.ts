// Pieces of generated text that copy, compare and hash the words of a state.

/** Beyond this many words a state is compared and copied in loops. */
export const MAX_UNROLLED_WORDS = 16;

export const repeatSource = (words: number, text: (i: number) => string, between: string): string =>
  Array.from({ length: words }, (_, i) => text(i)).join(between);

/** `target[at..] = source[from..]`, a statement. */
export const copySource = (
  words: number,
  target: string,
  at: string,
  source: string,
  from: string,
): string => {
  const index = (base: string, i: number) => (base === "0" ? String(i) : `${base} + ${i}`);
  if (words <= MAX_UNROLLED_WORDS)
    return repeatSource(
      words,
      (i) => `${target}[${index(at, i)}] = ${source}[${index(from, i)}];`,
      " ",
    );
  return `for (let i = 0; i < ${words}; i++) ${target}[${at} + i] = ${source}[${from} + i];`;
};

/** Whether some word differs from the parent's, an expression. */
export const differsSource = (words: number): string =>
  words <= MAX_UNROLLED_WORDS
    ? repeatSource(words, (i) => `W[${i}] !== q${i}`, " || ")
    : "differs()";

/** The parent's words, kept beside the state at hand: in variables, or in an array. */
export const parentSource = (words: number): string =>
  words <= MAX_UNROLLED_WORDS
    ? `let ${repeatSource(words, (i) => `q${i} = 0`, ", ")};
  function keep() { ${repeatSource(words, (i) => `q${i} = W[${i}];`, " ")} }
  function restore() { ${repeatSource(words, (i) => `W[${i}] = q${i};`, " ")} }`
    : `const Q = new Int32Array(${words});
  function keep() { ${copySource(words, "Q", "0", "W", "0")} }
  function restore() { ${copySource(words, "W", "0", "Q", "0")} }
  function differs() { for (let i = 0; i < ${words}; i++) if (W[i] !== Q[i]) return true; return false; }`;

export const hashSource = (words: number, word: (i: string) => string): string => {
  const mix = (i: string) => `h = Math.imul(h ^ ${word(i)}, 0x85ebca6b); h ^= h >>> 15;`;
  const body =
    words <= MAX_UNROLLED_WORDS
      ? repeatSource(words, (i) => mix(String(i)), " ")
      : `for (let i = 0; i < ${words}; i++) { ${mix("i")} }`;
  return `let h = 0x9e3779b9; ${body} h = Math.imul(h, 0xc2b2ae35); h ^= h >>> 16;`;
};

/** The words of a state as parameters of `stage`, or none when there are too many. */
export const wordParameters = (words: number): readonly string[] =>
  words <= MAX_UNROLLED_WORDS ? Array.from({ length: words }, (_, i) => `s${i}`) : [];
