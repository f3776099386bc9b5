// How a protocol's implementation is declared. `core-of.ts` makes it run on `impl/runtime`.

import type { Member as ClusterMember, Lsn, NodeId } from "../runtime/core.ts";
import type { CoreStatus } from "../runtime/status.ts";
import type { Member, Schema, Shape, Union } from "./schema.ts";
import { rejectAsyncFunctions } from "./synchronous.ts";

/** A client's request. One that is sent again has the same. */
export interface RequestId {
  readonly session: string;
  readonly seq: number;
}

/**
 * For `expireIn`: after all inputs that have arrived by now, so that one message or record can serve them all. In a search that is the
 * end of the step.
 */
export const SOON: readonly [0, 0] = [0, 0];

export type ConfigOf<W extends Schema> = Shape<W["config"]> & {
  readonly nodes: readonly NodeId[];
  /** Where they listen, as the operator says: for protocols whose members can change, or that redirect clients. */
  readonly addresses?: Readonly<Record<NodeId, string>>;
};

/** When a message or result leaves, if not after all records so far: at once, or when the log is on disk up to this record. */
export type SendTiming = { readonly early: true } | { readonly after: Lsn };

export const EARLY = { early: true } as const;

/** The types of a protocol, as its handlers see them. */
export type HandlerTypes = Readonly<
  Record<"config" | "record" | "message" | "result" | "timer", unknown>
>;

/** A node that handles one input. What it is told to do happens after the handler has returned, in the same order. */
export interface NodeOf<R extends HandlerTypes, S> {
  readonly self: NodeId;
  readonly config: R["config"];
  /** Edit it in place, as in the effects of specs. */
  readonly state: S;
  /** The log is on disk up to this record. */
  readonly durable: Lsn;
  /** Writes a record to the log, applies it to the state, and gives its number. */
  append(record: R["record"]): Lsn;
  /**
   * What is frozen must be so all the way down, as `constant` makes it: it is not copied.
   * The message leaves once everything appended so far is on disk, unless `when` says otherwise. What a node sends to itself
   * arrives before any other input.
   */
  send(to: NodeId, message: R["message"], when?: SendTiming): void;
  sendAll(to: readonly NodeId[], message: R["message"]): void;
  /** Waits for the log as messages do, unless the result is `unknown`. */
  reply(request: RequestId, result: R["result"], when?: SendTiming): void;
  /** Tells the operator that a message made no sense. */
  reject(from: NodeId, why: string): void;
  expireIn(timer: R["timer"], milliseconds: readonly [least: number, most: number]): void;
  cancel(timer: R["timer"]): void;
}

interface HandlerTypesOf<W extends Schema> {
  readonly config: ConfigOf<W>;
  readonly record: Union<W["records"]>;
  readonly message: Union<W["messages"]>;
  readonly result: Union<W["results"]>;
  readonly timer: Union<W["timers"]>;
}

export interface Node<W extends Schema, S> extends NodeOf<HandlerTypesOf<W>, S> {}

/**
 * A state of many parts of which each has records of its own, such as registers by key. Its checkpoint is written a few parts at a time,
 * while the node goes on; so `apply` must take a record of a part whose earlier ones are gone, and follow again later.
 */
export interface Parts<S, R> {
  /** What belongs to no part. */
  readonly first: (state: S) => Iterable<R>;
  readonly names: (state: S) => readonly string[];
  /** Nothing for a part that is gone. */
  readonly part: (state: S, name: string) => Iterable<R>;
}

/** Both forms of the checkpoint, for `protocol`. */
export const inParts = <S, R>(parts: Parts<S, R>) => ({
  parts,
  *checkpoint(state: S): Iterable<R> {
    yield* parts.first(state);
    for (const name of parts.names(state)) yield* parts.part(state, name);
  },
});

/** As `Parts`, where the parts have an order: then no list of all names is needed, and the protocol says how much a step writes. */
export interface Pages<S, R> {
  readonly first: (state: S) => Iterable<R>;
  /** Of the parts after this one; null is before all. `next` is the last of them, or null at the end. */
  readonly page: (
    state: S,
    after: string | null,
  ) => { readonly records: readonly R[]; readonly next: string | null };
}

export const inPages = <S, R>(pages: Pages<S, R>) => ({
  pages,
  *checkpoint(state: S): Iterable<R> {
    yield* pages.first(state);
    let after: string | null = null;
    do {
      const { records, next } = pages.page(state, after);
      yield* records;
      after = next;
    } while (after !== null);
  },
});

export interface Handlers<W extends Schema, S> {
  /** A node that starts for the first time. After a restart the records of the log are applied to this. */
  readonly initial: (config: ConfigOf<W>, self: NodeId) => S;
  /** At each start, after the log was replayed: for example to set the first timers. */
  readonly start?: (node: Node<W, S>) => void;
  /** What each record means. Runs when the record is appended, with its number, and when the log is replayed, without. */
  readonly apply: {
    readonly [T in keyof W["records"]]: (
      state: S,
      record: Member<W["records"], T>,
      at?: Lsn,
    ) => void;
  };
  /** Records that say the same as the whole log so far. The kit decides when to write them, and drops what came before. */
  readonly checkpoint: (state: S) => Iterable<Union<W["records"]>>;
  /** The same in parts, see `inParts`, for a state that may be too large for one step. */
  readonly parts?: Parts<S, Union<W["records"]>>;
  readonly pages?: Pages<S, Union<W["records"]>>;
  /** Whether a log of so many records is due for a checkpoint, if that is not left to the kit. */
  readonly isLong?: (state: S, records: number) => boolean;
  /** Why this message is not taken from this node. */
  readonly refuses?: (
    node: Node<W, S>,
    message: Union<W["messages"]>,
    from: NodeId,
  ) => string | undefined;
  /** More of the log is on disk. */
  readonly synced?: (node: Node<W, S>) => void;
  /** What a node tells itself when its connection to another was lost, and messages with it. */
  readonly missed?: (from: NodeId) => Union<W["messages"]>;
  readonly receive: {
    readonly [T in keyof W["messages"]]: (
      node: Node<W, S>,
      message: Member<W["messages"], T>,
      from: NodeId,
    ) => void;
  };
  /** One function where all commands are alike, because only a state machine knows what they mean. */
  readonly serve:
    | {
        readonly [T in keyof W["commands"]]: (
          node: Node<W, S>,
          command: Member<W["commands"], T>,
          request: RequestId,
        ) => void;
      }
    | ((node: Node<W, S>, command: Union<W["commands"]>, request: RequestId) => void);
  readonly expire: {
    readonly [T in keyof W["timers"]]: (node: Node<W, S>, timer: Member<W["timers"], T>) => void;
  };
  /**
   * The first record of a node that takes the place of one whose disk was lost. It must count nowhere before it has all that others
   * may rely upon; `start` is later than any such before. Without it, a lost disk is lost for good.
   */
  readonly replacing?: (start: number) => Union<W["records"]>;
  /** False where acknowledged data may be at one node only. Then no node gives up its log by itself. */
  readonly isRedundant?: (config: ConfigOf<W>) => boolean;
  /** How many UTF-16 units of text a command may hold, where a request of one MiB is not enough. */
  readonly longestCommand?: (config: ConfigOf<W>) => number;
  /** What the state says to an operator, by `quorate status`. */
  readonly standing?: (state: S) => CoreStatus;
  /** Who belongs to the cluster, where nodes can join and leave: the same list until that changes. */
  readonly members?: (state: S) => readonly ClusterMember[];
  /** Whether it can serve clients now, as far as it knows: if not for some time, they are sent to other nodes. */
  readonly isServing?: (state: S) => boolean;
  /** What a node tells itself before it is stopped in an orderly way, and whether it may go then. */
  readonly stopping?: {
    readonly message: Union<W["messages"]>;
    readonly isDone: (state: S) => boolean;
  };
}

/** What few protocols need to say. */
export interface ProtocolOptions {
  /** Checks settings that depend on each other, and fills in their defaults. Throws a RangeError. */
  readonly configure?: (given: never) => object;
  /** In place of the schema's strict checks, where fields were added within a version. Then `serve` judges commands itself. */
  readonly checks?: Readonly<
    Record<"isMessage" | "isCommand" | "isResult", (value: unknown) => boolean>
  >;
  /** Exceptions to `repeatable`: commands that a client repeats only to the same node, and those that it never repeats. */
  readonly repeats?: Readonly<Record<"isBound" | "isOnce", (command: never) => boolean>>;
  /** Handlers never edit what they have sent or appended, so a server need not copy it. */
  readonly shares?: true;
  /** What an operator can do about a lost disk, where `--replace` does not bring its data back. */
  readonly ifLost?: string;
}

export interface Protocol<W extends Schema, S> extends Handlers<W, S>, ProtocolOptions {
  readonly name: string;
  /** Of messages and records. Nodes of different versions do not talk to each other. */
  readonly version: number;
  /** Earlier versions whose logs it reads, too. */
  readonly opens: readonly number[];
  readonly schema: W;
  /** The protocol itself sees to it that a request which comes twice, also to different nodes, is done once. */
  readonly repeatable: boolean;
  /** Messages that never wait for the log: a mistake, see `mutate`. */
  readonly early: readonly (keyof W["messages"] & string)[];
}

export const protocol = <W extends Schema, S>(
  identity: Pick<Protocol<W, S>, "name" | "version" | "schema"> &
    Partial<Pick<Protocol<W, S>, "repeatable" | "opens">> &
    ProtocolOptions,
  handlers: Handlers<W, S>,
): Protocol<W, S> => {
  const declared = { repeatable: false, opens: [], ...identity, ...handlers, early: [] };
  rejectAsyncFunctions(identity.name, declared);
  return declared;
};

/** Replaces handlers by name. Messages in `early` do not wait for the log. */
export type Mistake<W extends Schema, S> = {
  readonly [Part in keyof Handlers<W, S>]?: NonNullable<Handlers<W, S>[Part]> extends (
    ...args: never
  ) => unknown
    ? Handlers<W, S>[Part]
    : Partial<Handlers<W, S>[Part]>;
} & { readonly early?: readonly (keyof W["messages"] & string)[] };

/** The same protocol with a mistake, for tests: so its text needs no hooks for them. */
export const mutate = <W extends Schema, S>(
  base: Protocol<W, S>,
  { early = [], ...handlers }: Mistake<W, S>,
): Protocol<W, S> => {
  rejectAsyncFunctions(base.name, handlers);
  const replaced = Object.entries(handlers).map(([part, some]) => {
    const old = base[part as keyof Handlers<W, S>];
    return [part, typeof some === "function" ? some : { ...old, ...some }];
  });
  const { parts, pages, ...others } = base;
  // Another checkpoint is another one in parts, too.
  const kept = handlers.checkpoint !== undefined ? others : base;
  return { ...kept, ...Object.fromEntries(replaced), early };
};

type AnyProtocol = Protocol<Schema, unknown>;

/** What a module exports that was made by `protocol`. */
export const findProtocols = (module: object): readonly AnyProtocol[] => [
  ...new Set(Object.values(module).filter(isProtocol)),
];

const isProtocol = (value: unknown): value is AnyProtocol => {
  const { schema, receive, early, initial } = (value ?? {}) as Partial<AnyProtocol>;
  return (
    [schema, receive, early].every((part) => typeof part === "object") &&
    typeof initial === "function"
  );
};
