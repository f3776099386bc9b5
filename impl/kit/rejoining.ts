// For protocols that keep a register for each key at majorities, and number their rounds. A node that lost its disk has forgotten what
// it promised and accepted. It takes its place again in two phases. First all others say which rounds they may have used, and count its
// earlier answers no more: the protocol must answer to none of these rounds. Whatever was chosen with its votes others have accepted by
// then; so next they tell what they hold, key by key, and after that it counts.
// Spec: specs/consensus/cas-paxos-replacement.ts.
import type { NodeId } from "../runtime/core.ts";
import { natural, z } from "./fields.ts";
import type { Member, Union } from "./schema.ts";
import { estimateSize } from "./values.ts";

export interface Keyed {
  readonly key: string;
}

/** To be added to a protocol's schema. `told` is what a node tells of one register. */
export const rejoiningWords = <T extends Keyed>(key: z.ZodString, told: z.ZodType<T>) => ({
  messages: {
    /** I lost my disk: what I have answered counts no more. Which rounds may you have used? */
    Fence: {},
    /** `isWhole`: the node is not joining itself. */
    Fenced: { round: natural, isWhole: z.boolean() },
    /** What do you hold for the keys after this one? */
    Recall: { after: key.nullable() },
    Recalled: { after: key.nullable(), registers: z.array(told), isLast: z.boolean() },
  },
  records: {
    /** The node takes the place of one that lost its disk. */
    Joining: { start: natural },
    /** It has all again, and answers to later rounds. */
    Joined: { start: natural, round: natural },
  },
  timers: { join: {} },
});

type RejoiningSchema<T extends Keyed = Keyed> = ReturnType<typeof rejoiningWords<T>>;
type Message<Type extends keyof RejoiningSchema["messages"]> = Member<
  RejoiningSchema["messages"],
  Type
>;
type Recalled<T> = Omit<Message<"Recalled">, "registers"> & { registers: T[] };
type RejoiningRecord = Union<RejoiningSchema["records"]>;

/** A node that asks all others for what it has forgotten. */
export interface Joining {
  /** The rounds that others may have used, and whether these nodes know all that they promised. */
  readonly fenced: Record<NodeId, { readonly round: number; readonly isWhole: boolean }>;
  /** The last key that each has told; true when it has told all. */
  readonly told: Record<NodeId, string | null | true>;
}

export interface Rejoining<Register = unknown> {
  registers: Record<string, Register>;
  /** Which life of the node it is, if its disk was lost before: so that it proposes under another name. */
  start: number;
  /** Rounds up to this one were begun when the node had forgotten what it promised: it answers to none of them. */
  fence: number;
  joining: Joining | null;
}

/** Any node with these words, whatever else it says and knows. */
export interface RejoiningNode<T = never> {
  readonly self: NodeId;
  readonly config: { readonly nodes: readonly NodeId[]; readonly retry: readonly [number, number] };
  readonly state: Rejoining;
  readonly append: (record: RejoiningRecord) => unknown;
  readonly send: (
    to: NodeId,
    message: Message<"Fence"> | Message<"Fenced"> | Message<"Recall"> | Recalled<T>,
  ) => void;
  readonly expireIn: (timer: { type: "join" }, milliseconds: readonly [number, number]) => void;
  readonly cancel: (timer: { type: "join" }) => void;
}

/** What only the protocol knows. */
export interface RegisterHooks<N, T> {
  /** Stops counting the answers of the lost node. Gives the latest round that it, or this node, may have used. */
  readonly fence: (node: N, lost: NodeId) => number;
  readonly tell: (node: N, key: string) => T;
  /** Appends what was told, if it is news. */
  readonly learn: (node: N, told: T) => void;
}

/** In one message, but for one register at least. */
const MAX_KEYS_PER_MESSAGE = 1_000;
const MAX_MESSAGE_SIZE = 1_000_000;

/** Each part goes into the protocol's handler of the same name; `handlers` go beside them. */
export const rejoining = <T extends Keyed, N extends RejoiningNode<T>>({
  fence,
  tell,
  learn,
}: RegisterHooks<N, T>) => ({
  initial: { start: 0, fence: 0, joining: null },
  handlers: {
    start: sendRequests,
    replacing: (start: number): RejoiningRecord => ({ type: "Joining", start }),
    standing: ({ registers, joining }: Rejoining) => ({
      role: joining === null ? "replica" : "joining",
      also: { keys: Object.keys(registers).length },
    }),
  },
  apply: {
    Joining: (state: Rejoining, { start }: Member<RejoiningSchema["records"], "Joining">): void => {
      state.start = start;
      state.joining = { fenced: {}, told: {} };
    },
    Joined: (
      state: Rejoining,
      { start, round }: Member<RejoiningSchema["records"], "Joined">,
    ): void => {
      state.start = start;
      state.fence = round;
      state.joining = null;
    },
  },
  *checkpoint({ start, fence, joining }: Rejoining): Iterable<RejoiningRecord> {
    if (joining !== null) yield { type: "Joining", start };
    else if (start > 0) yield { type: "Joined", start, round: fence };
  },
  receive: {
    Fence: (node: N, _: Message<"Fence">, from: NodeId): void =>
      node.send(from, {
        type: "Fenced",
        round: fence(node, from),
        isWhole: node.state.joining === null,
      }),
    Fenced: onFenced,
    Recall: (node: N, { after }: Message<"Recall">, from: NodeId): void => {
      const keys = Object.keys(node.state.registers).filter((key) => after === null || key > after);
      const registers: T[] = [];
      let size = 0;
      for (const key of keys.sort().slice(0, MAX_KEYS_PER_MESSAGE)) {
        registers.push(tell(node, key));
        size += estimateSize(registers.at(-1));
        if (size >= MAX_MESSAGE_SIZE) break;
      }
      node.send(from, {
        type: "Recalled",
        after,
        registers,
        isLast: registers.length === keys.length,
      });
    },
    Recalled: (node: N, { after, registers, isLast }: Recalled<T>, from: NodeId): void => {
      const { joining } = node.state;
      if (
        joining === null ||
        !joining.fenced[from]?.isWhole ||
        (joining.told[from] ?? null) !== after
      )
        return;
      for (const told of registers) learn(node, told);
      const last = isLast ? true : (registers.at(-1)?.key ?? true);
      joining.told[from] = last;
      if (last === true) joinIfCaughtUp(node, joining);
      else node.send(from, { type: "Recall", after: last });
    },
  },
  expire: { join: sendRequests },
});

const otherNodes = ({ config, self }: RejoiningNode): string[] =>
  config.nodes.filter((node) => node !== self);

/** At the start, and again as long as somebody has not answered, or is joining itself. */
const sendRequests = (node: RejoiningNode): void => {
  const { joining } = node.state;
  if (joining === null) return;
  const others = otherNodes(node);
  const isFenced = others.every((one) => joining.fenced[one] !== undefined);
  for (const one of others) {
    const told = joining.told[one] ?? null;
    if (joining.fenced[one]?.isWhole !== true) node.send(one, { type: "Fence" });
    else if (isFenced && told !== true) node.send(one, { type: "Recall", after: told });
  }
  node.expireIn({ type: "join" }, node.config.retry);
};

const onFenced = (
  node: RejoiningNode,
  { round, isWhole }: Message<"Fenced">,
  from: string,
): void => {
  const { joining } = node.state;
  if (joining === null || joining.fenced[from]?.isWhole) return;
  joining.fenced[from] = { round: Math.max(round, joining.fenced[from]?.round ?? 0), isWhole };
  if (otherNodes(node).every((one) => joining.fenced[one] !== undefined)) sendRequests(node);
};

const joinIfCaughtUp = (node: RejoiningNode, joining: Joining): void => {
  const { nodes } = node.config;
  const majority = Math.floor(nodes.length / 2) + 1;
  // Each majority that it was part of has one of these.
  const needed = Math.min(nodes.length - 1, nodes.length - majority + 1);
  if (Object.values(joining.told).filter((told) => told === true).length < needed) return;
  const round = Math.max(...Object.values(joining.fenced).map((one) => one.round));
  node.append({ type: "Joined", start: node.state.start, round });
  node.cancel({ type: "join" });
};
