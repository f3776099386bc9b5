// Redis transactions: MULTI, EXEC, DISCARD and WATCH.
import { findStoreCommand, isTooLong } from "../../storage/key-value/execute.ts";
import { CallError, OK } from "../../storage/key-value/reply.ts";
import { VALUE_TOO_LONG } from "../../storage/key-value/string-commands.ts";
import type { Answer } from "./answer.ts";
import type { Command } from "./command-reader.ts";
import { REDIS_LIMITS } from "./limits.ts";
import { measureWatchedKeys, type Session } from "./server-state.ts";
import type { RedisStore } from "./store-client.ts";

/**
 * Answers a command with an error instead of running or queueing it. If a transaction is open, its
 * EXEC will fail.
 */
export const rejectCommand = (session: Session, error: string): Answer => {
  if (session.transaction !== undefined) session.transaction.isBroken = true;
  return { error };
};

/** A malformed EXEC ends the transaction without running it. */
export const rejectExec = (session: Session, error: string): Answer => {
  Object.assign(session, { transaction: undefined, watched: [] });
  return { error: `EXECABORT Transaction discarded because of: ${error.replace(/^ERR /, "")}` };
};

/** Queues a command until EXEC. */
export const queueCommand = (
  session: Session,
  { words, cost }: Command,
  maxBytes: number,
): Answer => {
  const { transaction } = session;
  if (transaction === undefined) return OK;
  if (transaction.cost + cost > maxBytes)
    return rejectCommand(session, `ERR the transaction has more than ${maxBytes} bytes`);
  // The store would reject only this command, and run the others.
  if (findStoreCommand(words[0]) !== undefined && words.some(isTooLong))
    return rejectCommand(session, VALUE_TOO_LONG);
  transaction.commands.push(words);
  transaction.cost += cost;
  return { status: "QUEUED" };
};

const multi = (session: Session): Answer => {
  if (session.transaction !== undefined)
    return rejectCommand(session, "ERR MULTI calls can not be nested");
  session.transaction = { commands: [], cost: 0, isBroken: false };
  return OK;
};

const discard = (session: Session): Answer => {
  if (session.transaction === undefined) throw new CallError("ERR DISCARD without MULTI");
  Object.assign(session, { transaction: undefined, watched: [] });
  return OK;
};

/**
 * Sends the store's commands as one transaction. Server commands run outside it, and their answers
 * are inserted at their positions.
 */
const exec = async (
  session: Session,
  store: RedisStore,
  runOnServer: (words: readonly string[]) => Answer,
): Promise<Answer> => {
  const { transaction, watched } = session;
  if (transaction === undefined) throw new CallError("ERR EXEC without MULTI");
  Object.assign(session, { transaction: undefined, watched: [] });
  if (transaction.isBroken)
    throw new CallError("EXECABORT Transaction discarded because of previous errors.");
  const { commands } = transaction;
  const storeCommands = commands.filter(([name]) => findStoreCommand(name) !== undefined);
  const replies =
    storeCommands.length + watched.length === 0
      ? []
      : await store.transaction(storeCommands, watched);
  if (replies === undefined) return { none: "transaction" };
  let at = 0;
  return commands.map((words) =>
    findStoreCommand(words[0]) === undefined ? runOnServer(words) : replies[at++],
  );
};

/** Records the keys' current versions. A key that is already watched keeps its earlier version. */
const watch = async (
  session: Session,
  { words, cost }: Command,
  store: RedisStore,
): Promise<Answer> => {
  if (session.transaction !== undefined)
    return rejectCommand(session, "ERR WATCH inside MULTI is not allowed");
  const known = new Set(session.watched.map(([key]) => key));
  const keys = words.slice(1);
  // EXEC sends all watched keys in one request, so more could never be used.
  const added = keys.flatMap((key) => (known.has(key) ? [] : [[key, 0] as const]));
  if (measureWatchedKeys([...session.watched, ...added]) > REDIS_LIMITS.commandBytes)
    throw new CallError(`ERR the watched keys have more than ${REDIS_LIMITS.commandBytes} bytes`);
  const [found] = await store.read([{ words: ["WATCH", ...keys], cost }]);
  const versions =
    Array.isArray(found) && found.includes(0) && store.watch ? await store.watch(keys) : found;
  if (!Array.isArray(versions)) return versions;
  for (const [at, key] of keys.entries())
    if (!known.has(key)) session.watched.push([key, Number(versions[at])]);
  return OK;
};

type RunOnServer = (words: readonly string[]) => Answer;
type TransactionHandler = (
  session: Session,
  command: Command,
  store: RedisStore,
  runOnServer: RunOnServer,
) => Answer | Promise<Answer>;

export const transactionCommands: Readonly<
  Record<string, { readonly arity: number; readonly run: TransactionHandler }>
> = {
  MULTI: { arity: 1, run: multi },
  DISCARD: { arity: 1, run: discard },
  EXEC: { arity: 1, run: (session, _, store, runOnServer) => exec(session, store, runOnServer) },
  WATCH: { arity: -2, run: watch },
};
