import { match, P } from "ts-pattern";
import { commit } from "../commit/two-phase-commit/commit.ts";
import type { TwoPhaseCommit } from "../commit/two-phase-commit/node.ts";
import { isResult } from "../commit/two-phase-commit/schema.ts";
import { sendRequest } from "./ask.ts";
import type { AskFlags, OpenFlags } from "./node-options.ts";
import { requireFlag } from "./required.ts";
import { EXIT_DONE, EXIT_NOT_DONE, EXIT_UNKNOWN, printResult } from "./say.ts";

export const openCommand = ([account]: readonly string[], flags: OpenFlags): Promise<number> =>
  runAccountCommand(
    { type: "open", account, amount: requireFlag(flags.amount, "--amount 100") },
    account,
    flags,
  );

export const balanceCommand = ([account]: readonly string[], flags: AskFlags): Promise<number> =>
  runAccountCommand({ type: "balance", account }, account, flags);

const runAccountCommand = async (
  command: TwoPhaseCommit["command"],
  account: string,
  flags: AskFlags,
): Promise<number> => {
  const answer = await sendRequest<TwoPhaseCommit>({ core: commit, command, isResult }, flags);
  const [status, text] = match(answer)
    .with({ type: "opened" }, () => [EXIT_DONE, `opened ${account}`] as const)
    .with({ type: "balance" }, ({ amount }) => [EXIT_DONE, String(amount)] as const)
    .with(
      { type: "locked" },
      () =>
        [
          EXIT_NOT_DONE,
          `locked: ${account} is in a transfer that is not decided; ask again`,
        ] as const,
    )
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
  return printResult(status, text, { account, ...answer }, flags);
};
