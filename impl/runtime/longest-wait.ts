/** The longest time that Node's timers know, in milliseconds; they take any longer one for none. */
export const MAX_TIMEOUT_MS = 2 ** 31 - 1;
