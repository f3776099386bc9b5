import { clearLine, cursorTo } from "node:readline";

/** One line on a terminal that is written over as things go on; elsewhere, as in a log, a line now and then. */
export interface StatusLine {
  readonly show: (text: (columns: number) => string) => void;
  readonly clear: () => void;
}

const REFRESH_MS = 100;
const LOG_INTERVAL_MS = 30_000;
const LOG_COLUMNS = 120;

/** Time is told in milliseconds. */
export const createStatusLine = (
  stream: NodeJS.WriteStream,
  clock = () => performance.now(),
): StatusLine => {
  let shown = false;
  let last = stream.isTTY ? 0 : clock();
  const wipe = () => {
    clearLine(stream, 0);
    cursorTo(stream, 0);
  };
  return {
    show: (text) => {
      const now = clock();
      if (!stream.isTTY) {
        if (now - last < LOG_INTERVAL_MS) return;
        stream.write(`${text(LOG_COLUMNS)}\n`);
        last = now;
        return;
      }
      if (shown && now - last < REFRESH_MS) return;
      wipe();
      // A terminal that does not know its width says 0.
      stream.write(text(stream.columns || 80));
      [shown, last] = [true, now];
    },
    clear: () => {
      if (shown) wipe();
      shown = false;
    },
  };
};
