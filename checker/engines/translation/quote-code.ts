// Words for `--profile` about code that cannot be translated.

const MAX_QUOTED_CHARACTERS = 40;

export const quoteCode = (code: string): string => {
  const line = code.replace(/\s+/g, " ");
  const isLong = line.length > MAX_QUOTED_CHARACTERS;
  return `\`${isLong ? `${line.slice(0, MAX_QUOTED_CHARACTERS)}...` : line}\``;
};
