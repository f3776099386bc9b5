import type { Untyped } from "../definition/model.ts";
import { indexInDomain } from "../definition/positions.ts";
import type { NetworkSchema } from "../definition/schema.ts";
import { CollectionContents } from "./members.ts";
import { PlainFlight } from "./plain-flight.ts";
import { formatScalar } from "./show.ts";
import { compareValues, isValueOf } from "./values.ts";

/**
 * A queue from each process to each other. Whoever iterates meets every message in flight, a repeated one repeatedly: by
 * sender, then receiver, then as they were sent.
 */
export class PlainChannels extends PlainFlight {
  copies(message: Untyped): number {
    return this.kept.members.filter((member) => this.isSame(member, message)).length;
  }

  /** Queues are not sorted. */
  protected override position(message: Untyped): number {
    return this.kept.members.findIndex((member) => this.isSame(member, message));
  }

  override receivable(type?: string): readonly Untyped[] {
    const heads = this.kept.members.filter(
      (message, i, all) => i === 0 || this.channelOrder(all[i - 1], message) !== 0,
    );
    return type === undefined ? heads : heads.filter((message: Untyped) => message.type === type);
  }

  consume(message: Untyped): void {
    const { members } = this.kept;
    const head = isValueOf(this.holding.of, message)
      ? members.findIndex((member) => this.channelOrder(member, message) === 0)
      : -1;
    if (head < 0 || !this.isSame(members[head], message)) {
      this.throwNotReceivable(
        message,
        "the first of its queue",
        "Only the first message of a queue can be received: consume the one that was drawn, and once.",
      );
    }
    this.kept = new CollectionContents(members.toSpliced(head, 1));
  }

  protected override distinct(): readonly Untyped[] {
    const { members } = this.kept;
    return members.filter(
      (message, i) => members.findIndex((other) => this.isSame(other, message)) === i,
    );
  }

  protected insert(message: Untyped): void {
    const { members } = this.kept;
    const behind = members.findIndex((member) => this.channelOrder(member, message) > 0);
    this.kept = new CollectionContents(
      members.toSpliced(behind < 0 ? members.length : behind, 0, message),
    );
  }

  protected isFull(message: Untyped): boolean {
    const queued = this.kept.members.filter(
      (member) => this.channelOrder(member, message) === 0,
    ).length;
    return queued >= (this.holding.schema.atMost as number);
  }

  protected override describeCapacity({ from, to }: Untyped, atMost: number): string {
    const process = (this.holding.schema as NetworkSchema).between;
    const name = (id: unknown) => (process ? formatScalar(process, id) : String(id));
    return `the ${atMost} of the queue from ${name(from)} to ${name(to)}`;
  }

  private isSame(member: Untyped, message: Untyped): boolean {
    return (
      member === message ||
      (isValueOf(this.holding.of, message) && compareValues(this.holding.of, member, message) === 0)
    );
  }

  /** By sender, then by receiver; zero of two messages in one queue. */
  private channelOrder(a: Untyped, b: Untyped): number {
    const between = (this.holding.schema as NetworkSchema).between;
    if (!between) return 0;
    return (
      indexInDomain(between, a.from) - indexInDomain(between, b.from) ||
      indexInDomain(between, a.to) - indexInDomain(between, b.to)
    );
  }
}
