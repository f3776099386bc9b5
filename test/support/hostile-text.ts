/** Sets a color, clears the screen in two ways, returns the cursor, and commands a CI runner in two ways. */
export const HOSTILE = "\u001b[31m\u001b[2J\u009b2J\rx\n::error::x ##[error]";

/** Matches what a terminal or a CI runner would obey. Line feeds and tabs are harmless. */
export const UNESCAPED: RegExp = /[^\P{Cc}\n\t]|^\s*::error|##\[/mu;
