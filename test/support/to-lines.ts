/** Splits a text into its lines, without their indentation. */
export const toLines = (text: string): string[] => text.trim().split(/\s*\n\s*/);
