// Runs two-phase commit over resource managers. It keeps nothing itself: if its process dies, any other finishes its transactions.
import type { Calls } from "../../kit/client.ts";
import type { MachineSchema } from "../../kit/state-machine.ts";
import type { ResourceManager } from "../two-phase-commit/resource-manager.ts";
import type { coordinator } from "./coordinator.ts";

/** A client of `raft(coordinator)`, or one of its nodes. */
export type Coordinator = Calls<
  MachineSchema<typeof coordinator.commands, typeof coordinator.results>
>;

export interface Outcome {
  readonly type: "committed" | "aborted";
  /** What participants threw in `prepare`. */
  readonly refusals: readonly unknown[];
  /** Participants that could not be told. `recover` tells them. */
  readonly unfinished: readonly string[];
}

export interface Coordinated<Name extends string> {
  /** Rejects with `RequestFailed` if the coordinator does not answer. Then the transaction may have committed. */
  transaction(
    work: Readonly<Partial<Record<Name, string>>>,
    options?: { readonly patienceMs?: number },
  ): Promise<Outcome>;
  /** Finishes what is decided or overdue. If some participants fail, it serves the others, and rejects with an AggregateError. */
  recover(): Promise<void>;
}

/** Resource managers know transaction 7 as `quorate-7`. What they have prepared under other names is left alone. */
const formatTransactionName = (transaction: number): string => `quorate-${transaction}`;
const parseTransactionNames = (names: readonly string[]): number[] =>
  names.flatMap((name) => /^quorate-(\d+)$/.exec(name)?.[1] ?? []).map(Number);

const collectRejections = (settled: readonly PromiseSettledResult<unknown>[]): unknown[] =>
  settled.flatMap((one) => (one.status === "rejected" ? [one.reason] : []));

/** A resource manager has the same name in all processes, and one coordinator. */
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
      const stranger = participants.find((name) => !Object.hasOwn(managers, name));
      if (stranger !== undefined)
        throw new RangeError(
          `${JSON.stringify(stranger)} is none of the participants: ${Object.keys(managers).join(", ")}`,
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
      // If it commits, the vote that is the last in the log says so.
      const isCommitted = (await Promise.all(votes)).some(({ type }) => type === "committed");
      const told = await Promise.allSettled(
        participants.map((name) => finish(transaction, name, isCommitted)),
      );
      return {
        type: isCommitted ? "committed" : "aborted",
        refusals,
        unfinished: participants.filter((_, i) => told[i].status === "rejected"),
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
