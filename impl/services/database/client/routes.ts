// Where each range of keys is, as far as this client knows. A shard that does not have it says so, and then the directory is asked.
import { rangeTable } from "../../../partitioning/range-table.ts";
import type { Span } from "../../../transactions/lock-manager.ts";
import type { Isolation, ShardRange } from "../directory.ts";
import type { KeyValue } from "../schema.ts";
import type { GroupClient } from "./group-client.ts";
import { earlierEnd } from "./spans.ts";

export interface RoutingTable {
  readonly isolation: Isolation;
  readonly shards: number;
  readonly ranges: readonly ShardRange[];
}

export class Routes {
  readonly #ask: GroupClient;
  #table: Promise<RoutingTable> | undefined;
  readonly #moving = new Map<string, number>();

  constructor(ask: GroupClient) {
    this.#ask = ask;
  }

  /** The table as it is known; `isOutdated`: as the directory has it now. */
  table(isOutdated = false): Promise<RoutingTable> {
    if (this.#table !== undefined && !isOutdated) return this.#table;
    const asked = this.#ask.directory({ type: "table" }).then((answer) => {
      if (answer.type !== "table") throw new Error(`the directory answered with ${answer.type}`);
      return answer;
    });
    this.#table = asked;
    asked.catch(() => {
      if (this.#table === asked) this.#table = undefined;
    });
    return asked;
  }

  /** When this client first saw that the range is on its way to its owner. */
  movesSince({ from, epoch }: ShardRange, now: number): number {
    const name = `${epoch} ${from}`;
    const since = this.#moving.get(name) ?? now;
    this.#moving.set(name, since);
    return since;
  }

  /** The beginning of a span, as far as it lies in one shard. */
  async firstOf({ from, until }: Span): Promise<{ readonly shard: number; readonly span: Span }> {
    const { ranges } = await this.table();
    const range = rangeTable.rangeOf(ranges, from);
    const end = rangeTable.untilOf(ranges, range);
    return { shard: range.owner, span: { from, until: earlierEnd(until, end) } };
  }

  async byShard(writes: readonly KeyValue[]): Promise<Map<number, KeyValue[]>> {
    const { ranges } = await this.table();
    const found = new Map<number, KeyValue[]>();
    for (const write of writes) {
      const { owner } = rangeTable.rangeOf(ranges, write.key);
      found.set(owner, [...(found.get(owner) ?? []), write]);
    }
    return found;
  }
}
