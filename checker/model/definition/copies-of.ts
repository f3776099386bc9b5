import type { Untyped } from "./model.ts";

/** How many copies stand for one message that is given: a bag gives each message once, whatever else holds messages each copy by itself. */
export const createCopyCounter = (messages: Untyped): ((message: unknown) => number) => {
  const isOnce = "copies" in Object(messages) && messages.size !== [...messages].length;
  return isOnce ? (message) => messages.copies(message) : () => 1;
};
