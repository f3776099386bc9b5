// What is wrong with a command, in words for whoever sent it.
import type { CommitConfig } from "./config.ts";
import type { AccountRef, ResourceWork, Transfer } from "./schema.ts";
import { isCommand, wire } from "./schema.ts";

/** Two safe integers and a dot. */
const MAX_KEY_LENGTH = 33;

/** Null where nothing is. */
export const validateCommand = (command: unknown, config: CommitConfig): string | null => {
  if (!isCommand(command)) return wire.malformed(command) ?? null;
  if (command.type === "inDoubt") return null;
  if (command.type === "resolve")
    return validateText("transaction", command.transaction, MAX_KEY_LENGTH);
  const { name } = config.limits;
  if (command.type === "balance") return validateText("account", command.account, name);
  if (command.type === "open") {
    return (
      validateText("account", command.account, name) ?? validateAmount("amount", command.amount, 0)
    );
  }
  if (command.type === "transaction")
    return validateTransfer(command, config) ?? validateWork(command.work, config);
  // Work that is left out silently could be missed.
  return command.work === undefined
    ? validateTransfer(command, config)
    : 'work: a transfer has none; with work it is a "transaction"';
};

const validateTransfer = (
  { id, from, to, amount, also = [], provided = [] }: Omit<Transfer, "type" | "work">,
  config: CommitConfig,
): string | null => {
  const places: readonly (readonly [string, AccountRef])[] = [
    ["from", from],
    ["to", to],
    ...also.map((place, i) => [`also[${i}]`, place] as const),
    ...provided.map((place, i) => [`provided[${i}]`, place] as const),
  ];
  const isPayer = ({ store, account }: AccountRef) =>
    store === from.store && account === from.account;
  if (isPayer(to)) return "to: it is the same account as from";
  const alsoPayer = also.findIndex(isPayer);
  if (alsoPayer >= 0) return `also[${alsoPayer}]: it is the same account as from`;
  return (
    validateText("id", id, config.limits.name) ??
    validateAmount("amount", amount, 1) ??
    findFirstError(also, (paid, i) => validateAmount(`also[${i}].amount`, paid.amount, 1)) ??
    findFirstError(places, ([where, place]) => validateAccountRef(where, place, config)) ??
    findFirstError(provided, ({ atLeast }, i) =>
      validateAmount(`provided[${i}].atLeast`, atLeast, 0),
    )
  );
};

/** Of work, in UTF-16 units. */
const MAX_WORK_LENGTH = 65_536;

const validateWork = (
  all: readonly ResourceWork[],
  { participants }: CommitConfig,
): string | null =>
  findFirstError(all, ({ store, work }, i) => {
    if (!participants.includes(store))
      return `work[${i}].store: ${JSON.stringify(store)} is none of the stores ${participants.join(", ")}`;
    if (all.findIndex((one) => one.store === store) < i)
      return `work[${i}].store: ${store} has work already; put both into one text`;
    return validateText(`work[${i}].work`, work, MAX_WORK_LENGTH);
  });

const findFirstError = <T>(
  all: readonly T[],
  complain: (one: T, i: number) => string | null,
): string | null => {
  for (const [i, one] of all.entries()) {
    const complaint = complain(one, i);
    if (complaint !== null) return complaint;
  }
  return null;
};

const validateAccountRef = (
  where: string,
  { store, account }: AccountRef,
  { participants, limits }: CommitConfig,
): string | null => {
  if (participants.includes(store)) return validateText(`${where}.account`, account, limits.name);
  return `${where}.store: ${JSON.stringify(store)} is none of the stores ${participants.join(", ")}`;
};

/** A surrogate without its partner has no UTF-8: on its way it would become another text. */
const validateText = (name: string, text: string, most: number): string | null => {
  if (text === "") return `${name}: it is empty; give one unit at least`;
  if (text.length > most)
    return `${name}: ${text.length} UTF-16 units are too many; at most ${most} are allowed`;
  return /\p{Surrogate}/u.test(text)
    ? `${name}: it is no well-formed Unicode, half a surrogate pair stands alone`
    : null;
};

const validateAmount = (name: string, amount: number, least: number): string | null => {
  if (Number.isSafeInteger(amount) && amount >= least) return null;
  return `${name}: ${amount} is not a whole number, ${least} to ${Number.MAX_SAFE_INTEGER}`;
};
