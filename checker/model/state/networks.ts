import { suggestion } from "../../../specs/language/nearest.ts";
import type { Flight, Messages, Sent } from "../../../specs/language/network.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { indexInDomain } from "../schema/domain-index.ts";
import { formatScalar, formatValue } from "../schema/format.ts";
import type { NetworkSchema, Schema, Untyped } from "../schema/schema.ts";
import { findMissingField, findUnknownField } from "../schema/type-check.ts";
import { compareValues, isValueOf } from "../schema/values.ts";
import {
  CollectionContents,
  type CollectionType,
  createDistinctContents,
  EMPTY_CONTENTS,
  freezeCollection,
  getCollectionType,
  PlainCollection,
} from "./collections.ts";

/** What every network can be asked. */
export abstract class PlainNetwork extends PlainCollection implements Messages<Untyped> {
  override has(message: Untyped): boolean {
    validateCompleteMessage(this.holding, message);
    return super.has(message);
  }

  where(fields: Untyped): readonly Untyped[] {
    validateQuery(this.holding, fields);
    const names = Object.keys(fields).filter((name) => fields[name] !== undefined);
    return this.distinct().filter((message: Untyped) =>
      names.every((name) => isDeepEqual(message[name], fields[name])),
    );
  }

  /** The messages that can be received now, of one type when one is given, in declared order. */
  receivable(type?: string): readonly Untyped[] {
    return type === undefined
      ? this.distinct()
      : this.distinct().filter((message: Untyped) => message.type === type);
  }

  protected distinct(): readonly Untyped[] {
    return this.kept.members;
  }
}

const validateQuery = ({ name, schema }: CollectionType, fields: Untyped): void => {
  const { shapes } = schema as NetworkSchema;
  const unknown = findUnknownField(shapes, fields);
  if (unknown === "type") throw createUnknownTypeError(`${name}.where`, shapes, fields.type);
  if (unknown !== undefined) {
    const names = suggestion(unknown, Object.keys(shapes[fields.type]), "fields");
    throw new SpecError(
      `${name}.where: ${fields.type} messages have no field ${unknown}; ${names}`,
    );
  }
};

const validateCompleteMessage = ({ name, schema }: CollectionType, message: Untyped): void => {
  const { shapes } = schema as NetworkSchema;
  const missing = findMissingField(shapes, message);
  if (missing === "type") throw createUnknownTypeError(`${name}.has`, shapes, Object(message).type);
  if (missing !== undefined)
    throw new SpecError(
      `${name}.has: the ${message.type} message has no ${missing}; to leave out fields, use ${name}.where`,
    );
};

const createUnknownTypeError = (
  verb: string,
  shapes: NetworkSchema["shapes"],
  type: unknown,
): SpecError =>
  new SpecError(
    `${verb}: unknown message type ${String(type)}; ${suggestion(String(type), Object.keys(shapes), "types")}`,
  );

const isDeepEqual = (a: Untyped, b: Untyped): boolean => {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length && names.every((name) => isDeepEqual(a[name], b[name]))
  );
};

/** Every message ever sent, in a plain state. */
export class PlainSent extends PlainNetwork implements Sent<Untyped> {
  add(message: unknown): void {
    const member = this.holding.toMember(message);
    const position = this.position(member);
    if (position >= 0) return;
    const { atMost } = this.holding.schema;
    if (atMost !== undefined && this.size >= atMost)
      this.holding.throwFull(message, `its ${atMost} messages`);
    this.kept = new CollectionContents(this.kept.members.toSpliced(~position, 0, member));
  }
}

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

/** Messages in flight in any order, each some number of times. Whoever iterates meets each message once. */
export class PlainBag extends PlainFlight {
  override get size(): number {
    return this.kept.copies.reduce((total, copies) => total + copies, 0);
  }

  copies(message: Untyped): number {
    return this.kept.copies[this.position(message)] ?? 0;
  }

  /** Each message with its copies. */
  *entries(): IterableIterator<readonly [message: Untyped, copies: number]> {
    const { members, copies } = this.kept;
    for (let i = 0; i < members.length; i++) yield [members[i], copies[i]];
  }

  consume(message: Untyped): void {
    const position = this.position(message);
    if (position < 0)
      this.throwNotReceivable(
        message,
        "in flight",
        "Consume what was received, and once; or ask with has or copies first.",
      );
    const { members, copies } = this.kept;
    this.kept =
      copies[position] === 1
        ? new CollectionContents(members.toSpliced(position, 1), copies.toSpliced(position, 1))
        : new CollectionContents(members, copies.with(position, copies[position] - 1));
  }

  protected insert(message: Untyped): void {
    const position = this.position(message);
    const { members, copies } = this.kept;
    this.kept =
      position < 0
        ? new CollectionContents(
            members.toSpliced(~position, 0, message),
            copies.toSpliced(~position, 0, 1),
          )
        : new CollectionContents(members, copies.with(position, copies[position] + 1));
  }

  protected isFull(): boolean {
    return this.size >= (this.holding.schema.atMost as number);
  }
}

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

/** `variable` is what errors and quantifiers call the network; so for all networks. */
export const createPlainSent = (
  schema: NetworkSchema,
  messages: Iterable<unknown>,
  variable: string = schema.title,
): PlainSent => {
  const holding = getCollectionType(schema, variable);
  return freezeCollection(new PlainSent(holding, createDistinctContents(holding, messages)));
};

export const createPlainBag = (
  schema: NetworkSchema,
  entries: Iterable<readonly [message: unknown, copies: number]>,
  variable: string = schema.title,
): PlainBag => {
  const bag = new PlainBag(getCollectionType(schema, variable), EMPTY_CONTENTS);
  for (const [message, copies] of entries) for (let i = 0; i < copies; i++) bag.send(message);
  return freezeCollection(bag);
};

export const createPlainChannels = (
  schema: NetworkSchema,
  messages: Iterable<unknown>,
  variable: string = schema.title,
): PlainChannels => {
  const channels = new PlainChannels(getCollectionType(schema, variable), EMPTY_CONTENTS);
  for (const message of messages) channels.send(message);
  return freezeCollection(channels);
};

/** How many copies stand for one message that is given: a bag gives each message once, whatever else holds messages each copy by itself. */
export const createCopyCounter = (messages: Untyped): ((message: unknown) => number) => {
  const isOnce = "copies" in Object(messages) && messages.size !== [...messages].length;
  return isOnce ? (message) => messages.copies(message) : () => 1;
};
