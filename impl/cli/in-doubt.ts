import { match, P } from "ts-pattern";
import { SpecError } from "../../specs/language/spec-error.ts";
import { commit } from "../commit/two-phase-commit/commit.ts";
import type { Command, Result } from "../commit/two-phase-commit/messages.ts";
import type { TwoPhaseCommit } from "../commit/two-phase-commit/protocol.ts";
import { isResult } from "../commit/two-phase-commit/wire.ts";
import { ask } from "./ask.ts";
import type { AskFlags } from "./node-options.ts";
import { DONE, NOT_DONE, NOT_KNOWN, say } from "./say.ts";

export const listCommand = (_: readonly string[], flags: AskFlags): Promise<number> =>
  askCoordinator({ type: "inDoubt" }, flags);

export const resolveCommand = async (
  [transaction, decision]: readonly string[],
  flags: AskFlags,
): Promise<number> => {
  if (decision !== "commit" && decision !== "abort")
    throw new SpecError(`${JSON.stringify(decision)} is not an outcome; expected commit or abort`);
  return askCoordinator({ type: "resolve", transaction, decision }, flags);
};

const askCoordinator = async (command: Command, flags: AskFlags): Promise<number> => {
  const answer = await ask<TwoPhaseCommit>({ core: commit, command, isResult }, flags);
  const [status, text] = match(answer)
    .with({ type: "inDoubt" }, (list) => [DONE, listText(list)] as const)
    .with({ type: "resolved" }, () => [DONE, "resolved"] as const)
    .with(
      { type: P.union("unavailable", "refused") },
      ({ type, why }) => [NOT_DONE, `${type}: ${why}`] as const,
    )
    .with(
      { type: "no-answer" },
      ({ why }) => [NOT_KNOWN, `${why}; asked again, it does nothing twice`] as const,
    )
    .otherwise(
      ({ type }) =>
        [NOT_KNOWN, `the node answered with ${type}, which is no answer to this`] as const,
    );
  return say(status, text, answer, flags);
};

const listText = ({ prefix, transactions }: Extract<Result, { type: "inDoubt" }>): string => {
  const lines = transactions.map(({ transaction, id, stores, changes }) =>
    [
      transaction,
      `id ${id === null ? "not known" : JSON.stringify(id)}`,
      `prepared at ${stores.join(", ")}`,
      ...changes.map(
        ({ store, account, add }) =>
          `${JSON.stringify(`${store}/${account}`)} ${add < 0 ? "" : "+"}${add}`,
      ),
    ].join("  "),
  );
  if (lines.length === 0) lines.push("nothing to resolve");
  if (prefix !== "") lines.push(`ids of new transfers must begin with ${prefix}`);
  return lines.join("\n");
};
