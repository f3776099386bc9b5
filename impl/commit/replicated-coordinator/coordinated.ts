// Drives two-phase commit over resource managers, and logs each step in the replicated coordinator
// (coordinator.ts). The driver is stateless: if its process dies, any other can finish its work.

import { escapeLines } from "../../../specs/language/text/escape-text.ts";
import type { Calls } from "../../kit/client.ts";
import type { Logger } from "../../kit/logger.ts";
import type { MachineSchema } from "../../kit/state-machine.ts";
import { RequestFailed } from "../../runtime/tcp/request-failed.ts";
import { rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import {
  ManagerAdapter,
  type Report,
  type ResourceManager,
} from "../resource-managers/manager-adapter.ts";
import { type coordinator, DEFAULT_PATIENCE_MS } from "./coordinator.ts";
import {
  formatTransactionName,
  type LogIdentity,
  sortNames,
  TRANSACTION_NAME,
} from "./transaction-names.ts";

/** A client of `raft(coordinator)`, or one of its nodes. */
export type Coordinator = Calls<
  MachineSchema<typeof coordinator.commands, typeof coordinator.results>
>;

/** The result of a transaction. */
export interface Outcome {
  /** Whether the transaction committed or aborted. */
  readonly type: "committed" | "aborted";
  /** The errors that participants threw in `prepare`, and those of calls that timed out. */
  readonly refusals: readonly unknown[];
  /** Participants that have not confirmed the outcome. `recover` delivers it to them. */
  readonly unfinished: readonly string[];
}

/** Runs and recovers transactions over a fixed set of named resource managers. */
export interface Coordinated<Name extends string> {
  /**
   * Runs one transaction. `work` holds each participant's part, and `patienceMs` is the time in
   * which all must vote (default: 10,000). `prepare` gets at least that long.
   * Rejects with `RequestFailed` if the coordinator does not respond; the
   * transaction may have committed in that case.
   */
  transaction(
    work: Readonly<Partial<Record<Name, string>>>,
    options?: { readonly patienceMs?: number },
  ): Promise<Outcome>;
  /**
   * Finishes all transactions that are decided or past their deadline. If some of them fail,
   * it still finishes the others, and then rejects with an `AggregateError`.
   */
  recover(): Promise<void>;
}

/** Options of `coordinated`. */
export interface CoordinatedOptions {
  /** How long a call of a resource manager may take before it counts as failed. Default: 30,000. */
  readonly resourceTimeoutMs?: number;
  /** Receives the failures of resource managers. Without it, alarms go to standard error. */
  readonly logger?: Logger;
}

/** A transaction's number, and the name of its work in the resource managers. */
type NamedTransaction = readonly [name: string, transaction: number];

/** Recovery finishes several transactions at once, so that one that hangs delays no other. */
const MAX_CONCURRENT_RECOVERIES = 16;
const MAX_QUOTED_ERRORS = 10;

const FINISH_BY_HAND =
  "It is left alone. In the resource managers, commit it if one of its participants has, and otherwise abort it.";

const LOGGER_METHODS = { info: "info", warning: "warn", alarm: "error" } as const;

const createAdapter = (
  participant: string,
  manager: ResourceManager,
  { resourceTimeoutMs: timeoutMs, logger }: CoordinatedOptions,
): ManagerAdapter => {
  const report: Report = (level, text) => {
    if (logger) logger[LOGGER_METHODS[level]]({ participant }, text);
    else if (level !== "info")
      process.stderr.write(`quorate: ${level.toUpperCase()}: ${escapeLines(text)}\n`);
  };
  const title = `the resource manager ${participant}`;
  return new ManagerAdapter(manager, { title, ownNames: TRANSACTION_NAME, report, timeoutMs });
};

const collectRejections = (settled: readonly PromiseSettledResult<unknown>[]): unknown[] =>
  settled.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));

/** Returns undefined if the log has no id yet. A cluster that runs version 1 refuses to tell. */
const readIdentity = async (
  log: Coordinator,
  fields: { readonly transaction?: number } = {},
): Promise<LogIdentity | undefined> => {
  try {
    const reply = await log.identity(fields);
    if (reply.type !== "identity") return undefined;
    const { logId, runs } = reply;
    return logId === undefined ? undefined : { logId, runs: [...runs] };
  } catch (error) {
    if (error instanceof RequestFailed && error.refusal !== undefined) return undefined;
    throw error;
  }
};

/** Recovers several transactions at a time. Rejects with one error, once all calls have ended. */
const recoverEach = async (
  transactions: ReadonlyMap<string, number>,
  recoverOne: (transaction: NamedTransaction) => Promise<unknown>,
): Promise<void> => {
  const queue = transactions.entries();
  const drainQueue = async (): Promise<void> => {
    for (const transaction of queue) await recoverOne(transaction);
  };
  const workers = Array.from({ length: MAX_CONCURRENT_RECOVERIES }, drainQueue);
  const errors = collectRejections(await Promise.allSettled(workers));
  if (errors.length > 0) throw errors[0];
};

/**
 * Creates a driver for transactions over `managers`, with `log` as their coordinator. A resource
 * manager must have the same name in all processes.
 */
export const coordinated = <Name extends string>(
  log: Coordinator,
  managers: Readonly<Record<Name, ResourceManager>>,
  options: CoordinatedOptions = {},
): Coordinated<Name> => {
  rejectUnknownOptions(options, ["resourceTimeoutMs", "logger"]);
  const adapters = new Map<Name, ManagerAdapter>();
  const getAdapter = (name: Name): ManagerAdapter => {
    const adapter = adapters.get(name) ?? createAdapter(name, managers[name], options);
    adapters.set(name, adapter);
    return adapter;
  };
  // Report invalid options now, and not as a vote against each transaction.
  for (const name of Object.keys(managers)) getAdapter(name as Name);

  const prepare = (name: string, participant: Name, work: string, voteMs = DEFAULT_PATIENCE_MS) => {
    const adapter = getAdapter(participant);
    // If this abort fails too, it raises an alarm, and `recover` finds the work.
    const onLateEnd = () => void adapter.finish(name, "abort").catch(() => undefined);
    return adapter.prepare(name, work, { voteMs, onLateEnd });
  };

  const finish = async (
    [name, transaction]: NamedTransaction,
    participant: Name,
    isCommitted: boolean,
  ): Promise<void> => {
    await getAdapter(participant).finish(name, isCommitted ? "commit" : "abort");
    await log.acknowledge({ transaction, participant });
  };

  /** Adds the failures of single transactions to `errors`, and rejects if it cannot go on. */
  const recover = async (participant: Name, errors: unknown[]): Promise<void> => {
    const adapter = getAdapter(participant);
    // Without the manager's list, the coordinator still knows most of what is unfinished.
    const prepared = await adapter.listPrepared().catch((error) => void errors.push(error));
    const reply = await log.pending({ participant });
    const pending = new Set(reply.type === "pending" ? reply.transactions : []);
    const identity = await readIdentity(log);
    const { own: unfinished, ofUnknownRuns } = sortNames(identity, prepared ?? []);
    const listed = new Set(unfinished.values());
    for (const transaction of pending)
      if (!listed.has(transaction))
        unfinished.set(formatTransactionName(identity, transaction), transaction);
    adapter.keepAlarmsOf(new Set([...unfinished.keys(), ...ofUnknownRuns]));

    const tryToFinish = (work: NamedTransaction, isCommitted: boolean) =>
      finish(work, participant, isCommitted).catch((error) => errors.push(error));
    const leaveAlone = (name: string, reason: string): void => {
      const text = `${participant} has prepared ${name}, ${reason}`;
      adapter.raiseAlarm(name, `${text}. ${FINISH_BY_HAND}`);
      errors.push(new RangeError(text));
    };

    for (const name of ofUnknownRuns)
      leaveAlone(name, "which another copy of this coordinator's log began, or this one long ago");

    /** The outcomes of listed work that the participant has already acknowledged. */
    const acknowledged = new Map<string, string>();
    await recoverEach(unfinished, async ([name, transaction]) => {
      const { type } = await log.outcome({ transaction });
      if (type === "undecided") return;
      if (type === "never-begun")
        leaveAlone(name, "which this coordinator never began, or has lost in a restore");
      else if (type === "forgotten" || !pending.has(transaction)) acknowledged.set(name, type);
      else await tryToFinish([name, transaction], type === "committed");
    });
    if (acknowledged.size === 0) return;

    // Most of these were finished after they were listed. If one is still prepared, either its
    // commit was lost, or its `prepare` took effect after the abort.
    const stillPrepared = sortNames(identity, await adapter.listPrepared()).own;
    await recoverEach(stillPrepared, async ([name, transaction]) => {
      const outcome = acknowledged.get(name);
      if (outcome === "forgotten") leaveAlone(name, "whose outcome the coordinator has forgotten");
      if (outcome === "committed") adapter.reportLostCommit(name);
      if (outcome === "committed" || outcome === "aborted")
        await tryToFinish([name, transaction], outcome === "committed");
    });
  };

  return {
    transaction: async (work, transactionOptions = {}) => {
      rejectUnknownOptions(transactionOptions, ["patienceMs"]);
      const { patienceMs } = transactionOptions;
      const participants = Object.keys(work) as Name[];
      const unknownName = participants.find((name) => !Object.hasOwn(managers, name));
      if (unknownName !== undefined)
        throw new RangeError(
          `${JSON.stringify(unknownName)} is not a participant. Use one of: ${Object.keys(managers).join(", ")}`,
        );
      const begun = await log.begin({ participants, patience: patienceMs });
      if (begun.type !== "begun") throw new RangeError(begun.type);
      const { transaction } = begun;
      // The id is not cached, because another log may take over the cluster's addresses.
      const name = formatTransactionName(await readIdentity(log, { transaction }), transaction);
      const preparations = participants.map((participant) =>
        prepare(name, participant, work[participant] as string, patienceMs),
      );
      const refusals = collectRejections(await Promise.allSettled(preparations));
      const votes =
        refusals.length > 0
          ? [log.abort({ transaction })]
          : participants.map((participant) => log.prepared({ transaction, participant }));
      // If the transaction commits, the reply to the last vote in the log says so.
      const replies = (await Promise.all(votes)).map(({ type }) => type);
      const isCommitted = replies.includes("committed");
      // The old cluster may have counted these votes, and another process may have acted on that.
      if (!isCommitted && refusals.length === 0 && replies.includes("never-begun"))
        throw new Error(
          `the outcome of ${name} is unknown, because the coordinator was restored from a backup. ${FINISH_BY_HAND}`,
        );
      const deliveries = await Promise.allSettled(
        participants.map((participant) => finish([name, transaction], participant, isCommitted)),
      );
      return {
        type: isCommitted ? "committed" : "aborted",
        refusals,
        unfinished: participants.filter((_, i) => deliveries[i].status === "rejected"),
      };
    },
    recover: async () => {
      const errors: unknown[] = [];
      const recoveries = (Object.keys(managers) as Name[]).map((name) => recover(name, errors));
      errors.push(...collectRejections(await Promise.allSettled(recoveries)));
      if (errors.length === 0) return;
      const summary = [...new Set(errors.map(String))].slice(0, MAX_QUOTED_ERRORS).join("; ");
      throw new AggregateError(errors, `recovery is not complete: ${summary}`);
    },
  };
};
