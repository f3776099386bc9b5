// Drives two-phase commit over resource managers, and logs each step in the replicated coordinator
// (coordinator.ts). The driver is stateless: if its process dies, any other can finish its work.
import type { Calls } from "../../kit/client.ts";
import type { MachineSchema } from "../../kit/state-machine.ts";
import type { ResourceManager } from "../two-phase-commit/resource-manager.ts";
import type { coordinator } from "./coordinator.ts";

/** A client of `raft(coordinator)`, or one of its nodes. */
export type Coordinator = Calls<
  MachineSchema<typeof coordinator.commands, typeof coordinator.results>
>;

/** The result of a transaction. */
export interface Outcome {
  /** Whether the transaction committed or aborted. */
  readonly type: "committed" | "aborted";
  /** The errors that participants threw in `prepare`. */
  readonly refusals: readonly unknown[];
  /** Participants that have not confirmed the outcome. `recover` delivers it to them. */
  readonly unfinished: readonly string[];
}

/** Runs and recovers transactions over a fixed set of named resource managers. */
export interface Coordinated<Name extends string> {
  /**
   * Runs one transaction. `work` holds each participant's part, and `patienceMs` is the time in
   * which all must vote. Rejects with `RequestFailed` if the coordinator does not respond; the
   * transaction may have committed in that case.
   */
  transaction(
    work: Readonly<Partial<Record<Name, string>>>,
    options?: { readonly patienceMs?: number },
  ): Promise<Outcome>;
  /**
   * Finishes all transactions that are decided or past their deadline. If some participants fail,
   * it still finishes the others, and then rejects with an `AggregateError`.
   */
  recover(): Promise<void>;
}

/** Resource managers know transaction 7 as `quorate-7`. Recovery ignores all other names. */
const formatTransactionName = (transaction: number): string => `quorate-${transaction}`;
const parseTransactionNames = (names: readonly string[]): number[] =>
  names.flatMap((name) => /^quorate-(\d+)$/.exec(name)?.[1] ?? []).map(Number);

const collectRejections = (settled: readonly PromiseSettledResult<unknown>[]): unknown[] =>
  settled.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));

/**
 * Creates a driver for transactions over `managers`, with `log` as their coordinator. A resource
 * manager must have the same name in all processes, and must be used with only one coordinator.
 */
export const coordinated = <Name extends string>(
  log: Coordinator,
  managers: Readonly<Record<Name, ResourceManager>>,
): Coordinated<Name> => {
  const finish = async (
    transaction: number,
    participant: Name,
    isCommitted: boolean,
  ): Promise<void> => {
    await managers[participant][isCommitted ? "commit" : "abort"](
      formatTransactionName(transaction),
    );
    await log.acknowledge({ transaction, participant });
  };

  const recover = async (participant: Name): Promise<void> => {
    const prepared = parseTransactionNames(await managers[participant].recover());
    const pending = await log.pending({ participant });
    for (const transaction of new Set([
      ...prepared,
      ...(pending.type === "pending" ? pending.transactions : []),
    ])) {
      const { type } = await log.outcome({ transaction });
      if (type === "committed" || type === "aborted" || type === "forgotten")
        await finish(transaction, participant, type === "committed");
      else if (type !== "undecided")
        throw new RangeError(
          `${participant} has prepared ${formatTransactionName(transaction)}, which this coordinator never began`,
        );
    }
  };

  return {
    transaction: async (work, { patienceMs } = {}) => {
      const participants = Object.keys(work) as Name[];
      const unknownName = participants.find((name) => !Object.hasOwn(managers, name));
      if (unknownName !== undefined)
        throw new RangeError(
          `${JSON.stringify(unknownName)} is not a participant. Use one of: ${Object.keys(managers).join(", ")}`,
        );
      const begun = await log.begin({ participants, patience: patienceMs });
      if (begun.type !== "begun") throw new RangeError("why" in begun ? begun.why : begun.type);
      const { transaction } = begun;
      const prepare = async (name: Name) =>
        managers[name].prepare(formatTransactionName(transaction), work[name] as string);
      const refusals = collectRejections(await Promise.allSettled(participants.map(prepare)));
      const votes =
        refusals.length > 0
          ? [log.abort({ transaction })]
          : participants.map((participant) => log.prepared({ transaction, participant }));
      // If the transaction commits, the reply to the last vote in the log says so.
      const isCommitted = (await Promise.all(votes)).some(({ type }) => type === "committed");
      const deliveries = await Promise.allSettled(
        participants.map((name) => finish(transaction, name, isCommitted)),
      );
      return {
        type: isCommitted ? "committed" : "aborted",
        refusals,
        unfinished: participants.filter((_, i) => deliveries[i].status === "rejected"),
      };
    },
    recover: async () => {
      const errors = collectRejections(
        await Promise.allSettled((Object.keys(managers) as Name[]).map(recover)),
      );
      if (errors.length > 0)
        throw new AggregateError(errors, `recovery is not complete: ${errors.join("; ")}`);
    },
  };
};
