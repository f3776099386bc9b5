// Several groups of a replicated state machine on the same nodes. Each elects its leader and commits for itself. They share the nodes'
// connections and one log on disk, so that a sync serves them all.
import type { Lsn, Member, NodeId } from "../runtime/core.ts";
import { natural } from "./fields.ts";
import type { ConfigOf, Node, Protocol, RequestId, SendTiming } from "./protocol.ts";
import { type FieldTypes, type Schema, type Tagged, unionOf, type Variants } from "./schema.ts";

type AnyProtocol = Protocol<Schema, unknown>;
export type AnyNode = Node<Schema, unknown>;
type Members = readonly Member[];

/** What concerns one group: the one with number `of` among those of this kind, from 0. */
interface GroupEnvelope extends Tagged {
  readonly of: number;
}

/** The states of all groups, by kind. */
export type Groups<K extends string, S> = Record<K, S[]>;

/** Any protocol with this state: its own words do not matter here. */
interface GroupProtocol<S> {
  readonly schema: Schema;
  readonly initial: (config: never, self: NodeId) => S;
}

/** A command for one of the groups. */
interface GroupCommand<K> {
  readonly type: K;
  readonly of: number;
  readonly command: Tagged;
}

type Config<F extends FieldTypes> = ConfigOf<Schema & { readonly config: F }>;

export interface GroupsOptions<K extends string, F extends FieldTypes, S> {
  readonly name: string;
  readonly version: number;
  readonly config: F;
  /** The protocol of each kind of group. A request that comes twice is done once by each of them. */
  readonly kinds: Readonly<Record<K, GroupProtocol<S>>>;
  /** How many there are of each kind. */
  readonly count: (config: Config<F>) => Readonly<Record<K, number>>;
  /** What each node asks the groups whenever it starts. It must not matter how often it is done. */
  readonly asks: (config: Config<F>) => readonly GroupCommand<K>[];
}

/** The node as one of its groups sees it. A class, since one is made for each message. */
export class GroupNode implements AnyNode {
  readonly #node: AnyNode;
  readonly #type: string;
  readonly #of: number;
  readonly state: unknown;

  constructor(node: AnyNode, state: unknown, type: string, of: number) {
    this.#node = node;
    this.state = state;
    this.#type = type;
    this.#of = of;
  }

  get self(): NodeId {
    return this.#node.self;
  }
  get config(): AnyNode["config"] {
    return this.#node.config;
  }
  get durable(): Lsn {
    return this.#node.durable;
  }
  reject(from: NodeId, why: string): void {
    this.#node.reject(from, why);
  }
  append(record: Tagged): Lsn {
    return this.#node.append({ type: this.#type, of: this.#of, record } as never);
  }
  send(to: NodeId, message: Tagged, options?: SendTiming): void {
    this.#node.send(to, { type: this.#type, of: this.#of, message } as never, options);
  }
  sendAll(to: readonly NodeId[], message: Tagged): void {
    for (const node of to) this.send(node, message);
  }
  reply(request: RequestId, result: Tagged, options?: SendTiming): void {
    // Nobody waits for what the node itself has asked.
    if (request.session !== ownSession(this.self))
      this.#node.reply(request, { type: this.#type, result } as never, options);
  }
  expireIn(timer: Tagged, milliseconds: readonly [number, number]): void {
    this.#node.expireIn({ type: this.#type, of: this.#of, timer } as never, milliseconds);
  }
  cancel(timer: Tagged): void {
    this.#node.cancel({ type: this.#type, of: this.#of, timer } as never);
  }
}

export const ownSession = (self: NodeId): string => `node ${self}`;

/** Commands and results are those of the groups, in an envelope: `{ type: "shard", of: 2, command }` and `{ type: "shard", result }`. */
export const combineGroups = <K extends string, F extends FieldTypes, S>({
  name,
  version,
  config,
  kinds: typed,
  count,
  asks,
}: GroupsOptions<K, F, S>): Protocol<Schema & { readonly config: F }, Groups<K, S>> => {
  const kinds = typed as unknown as Readonly<Record<K, AnyProtocol>>;
  const names = Object.keys(kinds) as K[];
  const each = <T>(make: (kind: K, protocol: AnyProtocol) => T): Record<string, T> =>
    Object.fromEntries(names.map((kind) => [kind, make(kind, kinds[kind])]));
  const enveloped = (
    field: string,
    variants: keyof Pick<Schema, "messages" | "records" | "commands" | "timers">,
  ): Variants => each((_, { schema }) => ({ of: natural, [field]: unionOf(schema[variants]) }));

  /** Undefined if there is no such group here. */
  const within = (node: AnyNode, type: K, of: number): AnyNode | undefined => {
    const state = (node.state as Groups<K, S>)[type][of];
    return state === undefined ? undefined : new GroupNode(node, state, type, of);
  };

  /** Lists of the groups' members, with what they are together: it has to be the same list as long as they are. */
  const together = new WeakMap<
    object,
    { readonly lists: readonly Members[]; readonly members: Members }
  >();
  const members = (state: Groups<K, S>): Members => {
    const lists = names.flatMap((kind) =>
      state[kind].map((group) => kinds[kind].members?.(group) ?? []),
    );
    const known = together.get(state);
    if (known?.lists.every((list, i) => list === lists[i])) return known.members;
    const all = [...new Map(lists.flat().map((member) => [member.id, member])).values()];
    together.set(state, { lists, members: all });
    return all;
  };

  const serve = (
    node: AnyNode,
    { type, of, command }: GroupCommand<K>,
    request: RequestId,
  ): void => {
    const group = within(node, type, of);
    const { serve } = kinds[type];
    if (group === undefined)
      node.reply(request, { type: "refused", why: `of: there is no ${type} ${of}` } as never);
    else if (typeof serve === "function") serve(group, command as never, request);
    else serve[command.type](group, command as never, request);
  };

  const handlers = {
    initial: (config: Config<F>, self: NodeId) =>
      each((kind, { initial }) =>
        Array.from({ length: count(config)[kind] }, () => initial(config as never, self)),
      ),
    start: (node: AnyNode) => {
      for (const kind of names)
        (node.state as Groups<K, S>)[kind].forEach(
          (_, of) => void kinds[kind].start?.(within(node, kind, of)!),
        );
      asks(node.config as Config<F>).forEach((asked, seq) =>
        serve(node, asked, { session: ownSession(node.self), seq }),
      );
    },
    apply: each(
      (kind, { apply }) =>
        (
          state: Groups<K, S>,
          { of, record }: GroupEnvelope & { readonly record: Tagged },
          at?: Lsn,
        ) => {
          if (state[kind][of] === undefined)
            throw new RangeError(
              `the log has a ${kind} ${of}, and fewer are configured; start the node as before`,
            );
          apply[record.type](state[kind][of], record as never, at);
        },
    ),
    *checkpoint(state: Groups<K, S>) {
      for (const type of names)
        for (const [of, group] of state[type].entries())
          for (const record of kinds[type].checkpoint(group)) yield { type, of, record };
    },
    receive: each(
      (kind, { receive }) =>
        (
          node: AnyNode,
          { of, message }: GroupEnvelope & { readonly message: Tagged },
          from: NodeId,
        ) => {
          const group = within(node, kind, of);
          if (group !== undefined) receive[message.type](group, message as never, from);
        },
    ),
    serve,
    expire: each(
      (kind, { expire }) =>
        (node: AnyNode, { of, timer }: GroupEnvelope & { readonly timer: Tagged }) => {
          const group = within(node, kind, of);
          if (group !== undefined) expire[timer.type](group, timer as never);
        },
    ),
  };
  const schema: Schema = {
    config,
    messages: enveloped("message", "messages"),
    records: enveloped("record", "records"),
    commands: enveloped("command", "commands"),
    timers: enveloped("timer", "timers"),
    results: each((_, protocol) => ({ result: unionOf(protocol.schema.results) })),
  };
  const canChange = names.every((kind) => kinds[kind].members !== undefined);
  const identity = {
    name,
    version,
    schema,
    opens: [],
    repeatable: true,
    early: [],
    ...(canChange && { members }),
  };
  return { ...identity, ...handlers } as unknown as ReturnType<typeof combineGroups<K, F, S>>;
};
