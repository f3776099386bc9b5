// Models the resource manager of one store, and compares it with that store's durable log.
import type { Mismatch } from "../../../../specs/language/index.ts";
import type { NodeStep } from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { KitTwoPhaseCommit } from "../node.ts";
import { type TransactionId, toKey } from "../transaction-id.ts";
import type { RequestedTransfer } from "./reference-accounts.mapping.ts";

type WorkStatus = "prepared" | "committed" | "aborted";

/** For each stage of a transaction at the store, the statuses that its work may have. */
const ALLOWED_STATUSES = {
  unprepared: ["prepared", "aborted"],
  inDoubt: ["prepared"],
  commit: ["prepared", "committed"],
  acknowledgedCommit: ["committed"],
  abort: ["prepared", "aborted"],
} satisfies Record<string, WorkStatus[]>;

/** The work that a resource manager has been given, by transaction. */
export class WorkTable {
  private readonly rows = new Map<string, { readonly work: string; status: WorkStatus }>();
  private readonly stages = new Map<string, keyof typeof ALLOWED_STATUSES>();

  prepare(key: string, work: string): void {
    this.rows.set(key, { work, status: "prepared" });
  }

  finish(key: string, status: "committed" | "aborted"): void {
    const row = this.rows.get(key);
    if (row?.status === "prepared") row.status = status;
  }

  listPrepared(): string[] {
    return [...this.rows].filter(([, { status }]) => status === "prepared").map(([key]) => key);
  }

  /** Call it after each step of the store. */
  *compare(
    { node, durable, sent }: NodeStep<KitTwoPhaseCommit>,
    getTransfer: (tx: TransactionId) => RequestedTransfer,
  ): Iterable<Mismatch> {
    const { rows, stages } = this;
    const owner = `resourceManager[${node}]`;
    for (const record of durable) {
      if (record.type === "carriedOut") stages.set(toKey(record.tx), record.decision);
      if (record.type !== "prepared") continue;
      const key = toKey(record.tx);
      stages.set(key, "inDoubt");
      const requested = getTransfer(record.tx).work?.find(({ store }) => store === node);
      yield* listMismatches(`${owner}[${key}]`, { work: [rows.get(key)?.work, requested?.work] });
    }
    for (const { message } of sent)
      if (message.type === "Ack" && stages.get(toKey(message.tx)) === "commit")
        stages.set(toKey(message.tx), "acknowledgedCommit");
    for (const [key, { status }] of rows) {
      const allowed: readonly WorkStatus[] = ALLOWED_STATUSES[stages.get(key) ?? "unprepared"];
      if (!allowed.includes(status))
        yield {
          field: `${owner}[${key}].status`,
          implementation: status,
          spec: allowed.join(" or "),
        };
    }
  }
}
