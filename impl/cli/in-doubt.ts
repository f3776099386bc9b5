import { match, P } from "ts-pattern";
import { SpecError } from "../../specs/language/spec-error.ts";
import { commit } from "../commit/two-phase-commit/commit.ts";
import type { TwoPhaseCommit } from "../commit/two-phase-commit/node.ts";
import type { Command, Result } from "../commit/two-phase-commit/schema.ts";
import { isResult } from "../commit/two-phase-commit/schema.ts";
import { sendRequest } from "./ask.ts";
import type { AskFlags } from "./node-options.ts";
import { EXIT_DONE, EXIT_NOT_DONE, EXIT_UNKNOWN, printResult } from "./say.ts";

export const listInDoubtCommand = (_: readonly string[], flags: AskFlags): Promise<number> =>
  runInDoubtCommand({ type: "inDoubt" }, flags);

export const resolveInDoubtCommand = async (
  [transaction, decision]: readonly string[],
  flags: AskFlags,
): Promise<number> => {
  if (decision !== "commit" && decision !== "abort")
    throw new SpecError(`${JSON.stringify(decision)} is not an outcome; expected commit or abort`);
  return runInDoubtCommand({ type: "resolve", transaction, decision }, flags);
};

const runInDoubtCommand = async (command: Command, flags: AskFlags): Promise<number> => {
  const answer = await sendRequest<TwoPhaseCommit>({ core: commit, command, isResult }, flags);
  const [status, text] = match(answer)
    .with({ type: "inDoubt" }, (list) => [EXIT_DONE, formatInDoubt(list)] as const)
    .with({ type: "resolved" }, () => [EXIT_DONE, "resolved"] as const)
    .with(
      { type: P.union("unavailable", "refused") },
      ({ type, why }) => [EXIT_NOT_DONE, `${type}: ${why}`] as const,
    )
    .with(
      { type: "no-answer" },
      ({ why }) => [EXIT_UNKNOWN, `${why}; asked again, it does nothing twice`] as const,
    )
    .otherwise(
      ({ type }) =>
        [EXIT_UNKNOWN, `the node answered with ${type}, which is no answer to this`] as const,
    );
  return printResult(status, text, answer, flags);
};

const formatInDoubt = ({ prefix, transactions }: Extract<Result, { type: "inDoubt" }>): string => {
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
