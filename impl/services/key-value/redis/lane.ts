// Commands of all clients, carried to the store together: what comes while a request is under way leaves with the next one. So they stay
// in order, and the log has one entry for many of them.
import type { Reply } from "../reply.ts";
import type { Command, CommandArgs } from "./command-reader.ts";

/** Asks the store, which answers the first commands, or all. */
export type SendBatch = (commands: readonly CommandArgs[]) => Promise<readonly Reply[]>;

/** Commands of one client, and the answers that it has so far. */
interface PendingClient {
  readonly commands: readonly Command[];
  readonly replies: Reply[];
  resolve(replies: readonly Reply[]): void;
}

/** `most` is what a request may cost. */
export const createBatcher = (
  carry: SendBatch,
  most: number,
): ((commands: readonly Command[]) => Promise<readonly Reply[]>) => {
  let waiting: PendingClient[] = [];
  let isBusy = false;

  /** The answer to each command that waits, for as long as there is one. */
  const answer = (next: () => Reply | undefined): void => {
    let done = 0;
    for (const { commands, replies, resolve } of waiting) {
      while (replies.length < commands.length) {
        const reply = next();
        if (reply === undefined) return void (waiting = waiting.slice(done));
        replies.push(reply);
      }
      done++;
      resolve(replies);
    }
    waiting = [];
  };

  const go = async (): Promise<void> => {
    while (waiting.length > 0) {
      const aboard = takeBatch(waiting, most);
      let at = 0;
      try {
        const replies = await carry(aboard);
        answer(() => replies[at++]);
      } catch (error) {
        // Whoever came meanwhile has waited as well, and would wait as long again.
        const failed = { error: `ERR ${error instanceof Error ? error.message : String(error)}` };
        answer(() => (at++ < aboard.length ? failed : NOT_SENT));
      }
    }
    isBusy = false;
  };

  return (commands) =>
    new Promise((resolve) => {
      waiting.push({ commands, replies: [], resolve });
      if (isBusy) return;
      isBusy = true;
      // Other clients may have sent something in the same moment.
      setImmediate(() => void go());
    });
};

const NOT_SENT: Reply = {
  error: "ERR the store does not answer: it was not asked, so it was not done",
};

/** The first that wait, as many as fit into a request, and one at least. */
const takeBatch = (waiting: readonly PendingClient[], most: number): CommandArgs[] => {
  const aboard: CommandArgs[] = [];
  let total = 0;
  for (const { commands, replies } of waiting) {
    for (let at = replies.length; at < commands.length; at++) {
      const { words, cost } = commands[at];
      total += cost;
      if (total > most && aboard.length > 0) return aboard;
      aboard.push(words);
    }
  }
  return aboard;
};
