import type { Flight } from "../../../specs/language/network.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Untyped } from "../definition/model.ts";
import type { NetworkSchema, Schema } from "../definition/schema.ts";
import { PlainNetwork } from "./plain-messages.ts";
import { formatValue } from "./show.ts";

let losses: Set<Schema> | undefined;

/** Runs a step, and also returns the networks that dropped a message because they were full. */
export const recordLosses = <T>(
  run: () => T,
): readonly [result: T, losses: ReadonlySet<Schema>] => {
  const outer = losses;
  losses = new Set();
  try {
    return [run(), losses];
  } finally {
    losses = outer;
  }
};

/** What bags and channels have in common: messages are sent, and consumed when received. */
export abstract class PlainFlight extends PlainNetwork implements Flight<Untyped> {
  abstract copies(message: Untyped): number;
  abstract consume(message: Untyped): void;
  protected abstract insert(message: Untyped): void;
  /** Whether one more message finds no room, and beside how many. */
  protected abstract isFull(message: Untyped): boolean;

  send(message: Untyped): void {
    const member = this.holding.toMember(message);
    if (!this.isFull(member)) return this.insert(member);
    const { atMost, whenFull } = this.holding.schema as NetworkSchema;
    if (whenFull !== "loseNewest")
      this.holding.throwFull(member, this.describeCapacity(member, atMost as number));
    losses?.add(this.holding.schema);
  }

  reply(request: Untyped, response: Untyped): void {
    this.consume(request);
    this.send({ ...response, from: request.to, to: request.from });
  }

  protected describeCapacity(_message: Untyped, atMost: number): string {
    return `the ${atMost} that can be in flight`;
  }

  protected throwNotReceivable(message: Untyped, why: string, advice: string): never {
    throw new SpecError(
      `${this.holding.name} was asked to consume ${formatValue(this.holding.of, message)}, which is not ${why}. ${advice}`,
    );
  }
}
