// The ways an action can be taken: one root for each choice of arguments, in declared order.
import type { Arguments, ModelAction, Parameter } from "../../../model/definition/model.ts";
import type { NetworkSchema } from "../../../model/schema/schema.ts";
import { hasNarrowSlots } from "../state/accessors/slots.ts";
import { createCodec, isNarrow } from "../state/encoding/codec.ts";
import type {
  BitsetLayout,
  Layout,
  PartLayout,
  QueuesLayout,
  SlotsLayout,
} from "../state/encoding/layout.ts";
import type { ReceivedMessage } from "../state/tracer.ts";
import { DecisionTree } from "./decision-tree.ts";

/** A step as properties see it, one object for each choice of arguments as long as a search lasts: what is remembered of it is found by it. */
export class InternedStep {
  readonly name: string;
  readonly args: Arguments;

  constructor(name: string, args: Arguments) {
    this.name = name;
    this.args = Object.freeze(args);
    Object.freeze(this);
  }
}

/** An action with its arguments, and what is known of it. */
export interface ActionInstance {
  readonly action: number;
  readonly step: InternedStep;
  /** The message that was drawn for it from slots. */
  readonly received: ReceivedMessage | undefined;
  /** Bits that say of the messages drawn whether they are there. */
  readonly present: readonly { readonly word: number; readonly bit: number }[];
  readonly tree: DecisionTree;
}

/** Beyond this many choices of arguments an action is run as it is. */
const MAX_INSTANCES = 4_096;

/** The ranks of the messages of a type, or of all. */
export const getRankRange = (
  { shapes }: NetworkSchema,
  tag: string | undefined,
): { readonly first: number; readonly end: number } => {
  let first = 0;
  for (const [type, fields] of Object.entries(shapes)) {
    const size = Object.values(fields).reduce(
      (product, field) => product * createCodec(field)!.sizes[0],
      1,
    );
    if (type === tag) return { first, end: first + size };
    first += size;
  }
  return { first: 0, end: first };
};

type Choice = { readonly value: unknown; readonly bit?: number };

const getVariableLayout = (layout: Layout, variable: string): PartLayout =>
  layout.root.fields[layout.root.names.indexOf(variable)];

/** What a parameter can be, whatever the state; undefined when that is too much to list. */
const listChoices = (parameter: Parameter, layout: Layout): readonly Choice[] | undefined => {
  const { source } = parameter;
  if (source.kind === "domain") return source.values.map((value) => ({ value }));
  if (source.kind === "from") return source.of.values.map((value) => ({ value }));
  const place = getVariableLayout(layout, source.variable) as BitsetLayout;
  if (place.kind !== "bits") return undefined;
  const { first, end } = getRankRange(source.network, source.tag);
  return Array.from({ length: end - first }, (_, i) => ({
    value: place.codec.unrank(first + i),
    bit: place.firstBit + first + i,
  }));
};

type ArgumentRow = { readonly args: Record<string, unknown>; readonly bits: readonly number[] };

const listArgumentRows = (
  parameters: readonly Parameter[],
  layout: Layout,
): readonly ArgumentRow[] | undefined => {
  let rows: ArgumentRow[] = [{ args: {}, bits: [] }];
  for (const parameter of parameters) {
    const choices = listChoices(parameter, layout);
    if (!choices || rows.length * choices.length > MAX_INSTANCES) return undefined;
    rows = rows.flatMap(({ args, bits }) =>
      choices.map(({ value, bit }) => ({
        args: { ...args, [parameter.name]: value },
        bits: bit === undefined ? bits : [...bits, bit],
      })),
    );
  }
  return rows;
};

/** The roots of an action whose arguments can be listed. */
export const listInstances = (
  action: ModelAction,
  layout: Layout,
): readonly ActionInstance[] | undefined =>
  listArgumentRows(action.parameters, layout)?.map(({ args, bits }) => ({
    action: action.index,
    step: new InternedStep(action.name, args),
    received: undefined,
    present: bits.map((bit) => ({ word: bit >>> 5, bit: 1 << (bit & 31) })),
    tree: new DecisionTree(),
  }));

/** The roots of an action one of whose parameters is drawn from slots or queues, by that message's rank. */
export interface ReceivingInstances {
  readonly part: SlotsLayout | QueuesLayout;
  /** How many different messages can be drawn from one state at most. */
  readonly maxMessages: number;
  readonly first: number;
  readonly end: number;
  /** Choices of the parameters before the message's, and after it. */
  readonly before: number;
  readonly after: number;
  /** A root for each choice before and after. */
  forMessage(rank: number): readonly ActionInstance[];
  /** The roots of the ranks met so far. */
  readonly known: ReadonlyMap<number, readonly ActionInstance[]>;
}

export const createReceivingInstances = (
  action: ModelAction,
  layout: Layout,
): ReceivingInstances | undefined => {
  const at = action.parameters.findIndex(({ source }) => source.kind === "drawn");
  const parameter = action.parameters[at];
  if (parameter?.source.kind !== "drawn") return undefined;
  const place = getVariableLayout(layout, parameter.source.variable);
  if (place.kind !== "slots" && place.kind !== "queues") return undefined;
  if (place.kind === "slots" ? !hasNarrowSlots(place) : !isNarrow(place.codec)) return undefined;
  const before = listArgumentRows(action.parameters.slice(0, at), layout);
  const after = listArgumentRows(action.parameters.slice(at + 1), layout);
  if (!before || !after || [...before, ...after].some(({ bits }) => bits.length > 0))
    return undefined;

  const known = new Map<number, readonly ActionInstance[]>();
  const make = (rank: number): readonly ActionInstance[] => {
    const message = place.codec.unrank(rank);
    const roots = before.flatMap((b) =>
      after.map((a) => ({
        action: action.index,
        step: new InternedStep(action.name, { ...b.args, [parameter.name]: message, ...a.args }),
        received: place.kind === "slots" ? { part: place, message } : undefined,
        present: [],
        tree: new DecisionTree(),
      })),
    );
    known.set(rank, roots);
    return roots;
  };
  const { first, end } = getRankRange(parameter.source.network, parameter.source.tag);
  const most = place.kind === "slots" ? place.atMost : place.queues.length;
  return {
    part: place,
    maxMessages: most,
    first,
    end,
    before: before.length,
    after: after.length,
    forMessage: (rank) => known.get(rank) ?? make(rank),
    known,
  };
};
