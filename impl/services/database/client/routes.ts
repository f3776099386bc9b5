// The client's cache of which shard owns each key range. It is refreshed from the directory when a
// shard reports that it does not own a range.
import { rangeTable } from "../../../partitioning/range-partitioning/range-table.ts";
import type { Span } from "../../../transactions/two-phase-locking/lock-manager.ts";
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
  readonly #groups: GroupClient;
  #table: Promise<RoutingTable> | undefined;
  readonly #moveStartTimes = new Map<string, number>();

  constructor(ask: GroupClient) {
    this.#groups = ask;
  }

  /** Returns the cached table, or fetches it from the directory if `isOutdated` is set. */
  table(isOutdated = false): Promise<RoutingTable> {
    if (this.#table !== undefined && !isOutdated) return this.#table;
    const request = this.#groups.directory({ type: "table" }).then((answer) => {
      if (answer.type !== "table")
        throw new Error(`unexpected answer from the directory: ${answer.type}`);
      return answer;
    });
    this.#table = request;
    request.catch(() => {
      if (this.#table === request) this.#table = undefined;
    });
    return request;
  }

  /** Returns the time at which this client first saw this move of the range. */
  movesSince({ from, epoch }: ShardRange, now: number): number {
    const name = `${epoch} ${from}`;
    const since = this.#moveStartTimes.get(name) ?? now;
    this.#moveStartTimes.set(name, since);
    return since;
  }

  /** Returns the first part of a span that lies within one range, and its shard. */
  async firstOf({ from, until }: Span): Promise<{ readonly shard: number; readonly span: Span }> {
    const { ranges } = await this.table();
    const range = rangeTable.rangeOf(ranges, from);
    const end = rangeTable.untilOf(ranges, range);
    return { shard: range.owner, span: { from, until: earlierEnd(until, end) } };
  }

  async byShard(writes: readonly KeyValue[]): Promise<Map<number, KeyValue[]>> {
    const { ranges } = await this.table();
    const groups = new Map<number, KeyValue[]>();
    for (const write of writes) {
      const { owner } = rangeTable.rangeOf(ranges, write.key);
      const group = groups.get(owner) ?? [];
      group.push(write);
      groups.set(owner, group);
    }
    return groups;
  }
}
