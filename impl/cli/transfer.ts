import { randomUUID } from "node:crypto";
import { match, P } from "ts-pattern";
import { SpecError } from "../../specs/language/spec-error.ts";
import { commit } from "../commit/two-phase-commit/commit.ts";
import type { TwoPhaseCommit } from "../commit/two-phase-commit/node.ts";
import type { AccountRef, Outcome } from "../commit/two-phase-commit/schema.ts";
import { isResult } from "../commit/two-phase-commit/schema.ts";
import { sendRequest } from "./ask.ts";
import type { TransferFlags } from "./node-options.ts";
import { requireFlag } from "./required.ts";
import { EXIT_DONE, EXIT_NOT_DONE, EXIT_UNKNOWN, printResult } from "./say.ts";

export const transferCommand = async (
  _: readonly string[],
  flags: TransferFlags,
): Promise<number> => {
  const from = parseAccount("--from", requireFlag(flags.from, "--from east/alice"));
  const to = parseAccount("--to", requireFlag(flags.to, "--to west/bob"));
  const amount = requireFlag(flags.amount, "--amount 30");
  // A coordinator that replaces a lost one says in each refusal how ids must begin, and every release refuses `balance`. To ask
  // afterwards would not do: the transfer may have reached the lost coordinator first.
  const asked = (command: TwoPhaseCommit["command"]) =>
    sendRequest<TwoPhaseCommit>({ core: commit, command, isResult }, flags);
  const first =
    flags.id === undefined ? await asked({ type: "balance", account: from.account }) : undefined;
  const id =
    flags.id ?? `${first !== undefined && "prefix" in first ? first.prefix : ""}${randomUUID()}`;
  const command: TwoPhaseCommit["command"] = { type: "transfer", id, from, to, amount };
  const answer = first?.type === "no-answer" ? first : await asked(command);
  const again = `ask again with --id ${id}, and it is done once`;
  const [status, text] = match(answer)
    .with(
      { type: "committed" },
      () =>
        [
          EXIT_DONE,
          `committed: ${amount} from ${formatAccount(from)} to ${formatAccount(to)}, as ${id}`,
        ] as const,
    )
    .with(
      { type: "aborted" },
      (outcome) =>
        [EXIT_NOT_DONE, `${formatAbort(outcome)}; another try takes another --id`] as const,
    )
    .with(
      { type: "refused", outcome: "unknown" },
      ({ why }) => [EXIT_UNKNOWN, `refused: ${why}`] as const,
    )
    .with(
      { type: P.union("unavailable", "refused") },
      ({ type, why }) => [EXIT_NOT_DONE, `${type}: ${why}`] as const,
    )
    .with({ type: "no-answer" }, ({ why }) => [EXIT_UNKNOWN, `${why}; ${again}`] as const)
    .otherwise(
      ({ type }) =>
        [
          EXIT_UNKNOWN,
          `the node answered with ${type}, which is no answer to a transfer; ${again}`,
        ] as const,
    );
  return printResult(status, text, { id, ...answer }, flags);
};

/** A store's name has no slash; an account's may. */
const parseAccount = (option: string, text: string): AccountRef => {
  const [, store, account] = /^([^/]+)\/(.+)$/.exec(text) ?? [];
  if (store !== undefined) return { store, account };
  throw new SpecError(
    `${option}: ${JSON.stringify(text)} is not an account; expected store/account, for example east/alice`,
  );
};

const formatAbort = ({ reason, store }: Extract<Outcome, { type: "aborted" }>): string =>
  `aborted, nothing was moved: ${reason}${store === null ? "" : ` at ${store}`}`;

const formatAccount = ({ store, account }: AccountRef): string => `${store}/${account}`;
