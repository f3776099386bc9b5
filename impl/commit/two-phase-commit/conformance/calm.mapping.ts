// Declares the guarantees of two-phase commit while there are no faults.

import { type CalmOf, PROMPT_REPLIES } from "../../../kit/conformance/calm.mapping.ts";
import type { Call } from "../../../runtime/simulator/calm.ts";
import type { commit } from "../commit.ts";
import type { CommitConfig } from "../config.ts";
import type { Command } from "../schema.ts";
import type { Site } from "../state.ts";

/** A store votes after its resource manager's `prepare`, and the reply may wait for its `commit`. */
const MAX_MANAGER_MS = 60;
/** All retries after conflicts take less than this with the default settings. */
const MAX_BACKOFF_MS = 5_000;
/** A transaction keeps its locks and its place after the reply, until the stores have finished. */
const MAX_FINISH_MS = 40;

const listAccounts = ({ node, command }: Call<Command>): string[] => {
  if ("account" in command) return [`${node} ${command.account}`];
  if (!("from" in command)) return [];
  const { from, to, also = [], provided = [] } = command;
  return [from, to, ...also, ...provided].map(({ store, account }) => `${store} ${account}`);
};

/**
 * Counts the coordinator's places that these calls hold. After a conflict, a call holds one for its
 * next attempt, and another until the aborted attempt has ended.
 */
const countPlaces = (site: Site, calls: readonly Call<Command>[]): number => {
  if (site.role !== "coordinator") return 0;
  const ids = new Set(calls.map(({ command }) => "id" in command && command.id));
  const attempts = [...Object.values(site.transactions), ...Object.values(site.waiting)];
  return attempts.filter(({ transfer }) => ids.has(transfer.id)).length;
};

/** Returns the option `calm`. The mapping of the accounts checks refusals and other aborts. */
export const createCalm = (
  { limits }: CommitConfig,
  hasManagers = false,
): CalmOf<typeof commit> => {
  const managerMs = hasManagers ? MAX_MANAGER_MS : 0;
  const listRunning = (call: Call<Command>, history: readonly Call<Command>[]): Call<Command>[] =>
    history.filter(
      (other) =>
        other !== call &&
        other.isCalm &&
        "id" in other.command &&
        (other.answeredMs ?? call.sentMs) + MAX_FINISH_MS + managerMs >= call.sentMs,
    );
  const isContended = (call: Call<Command>, history: readonly Call<Command>[]): boolean =>
    listRunning(call, history)
      .flatMap(listAccounts)
      .some((account) => listAccounts(call).includes(account));
  return {
    timeoutMs: PROMPT_REPLIES.timeoutMs + managerMs,
    loneTimeoutMs: PROMPT_REPLIES.loneTimeoutMs + managerMs,
    failures: ["aborted", "locked", "unavailable"],
    mayFail: (call, states, history) => {
      const { command, result } = call;
      if (result.type === "unavailable")
        return countPlaces(states[call.node], listRunning(call, history)) >= limits.transactions;
      if (result.type !== "aborted") return isContended(call, history);
      // A transfer that is repeated gets its first outcome again.
      const isRepeat = history
        .slice(0, history.indexOf(call))
        .some(
          (other) => "id" in other.command && "id" in command && other.command.id === command.id,
        );
      if (isRepeat) return true;
      if (result.reason === "locked") return isContended(call, history);
      if (result.reason === "refused")
        return !hasManagers && "work" in command && command.work.length > 0;
      return result.reason !== "timeout" && result.reason !== "restarted";
    },
    extraTimeMs: (call, _, history) => (isContended(call, history) ? MAX_BACKOFF_MS : 0),
  };
};
