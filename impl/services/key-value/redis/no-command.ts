/** What a client sends is no command, so that nobody knows where the next one begins. */
export class NoCommand extends Error {
  override readonly name = "NoCommand";
  constructor(why: string) {
    super(`ERR Protocol error: ${why}`);
  }
}
