// Copies a system with lower limits (find-limits.ts), for the random runs that end its check.
//
// No run can afford the 100,000 orders after which a shop forgets those that it has seen. But that shop goes wrong in the
// same way if it forgets them after 12. So the handlers, their helpers and the properties are compiled again from their text:
//
//     written                                  in the copy
//     if (me.seen.size >= MAX_SEEN) …          if (me.seen.size >= 12) …
//     (s) => s.shop.seen.size <= 100_000       (s) => s.shop.seen.size <= 12
//
// Limits may depend on each other, as when a window must be larger than a batch. So they keep their order, and the small ones
// stay as they are: 100, 5,000 and 100,000 become 100, 331 and 1,097.
import { mapValues } from "../../../../specs/language/generated.ts";
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import * as propertyHelpers from "../../../../specs/language/property.ts";
import {
  getFields,
  type NodeKind,
  type SystemDefinition,
} from "../../../../specs/language/system/definition.ts";
import { addRecompiler, findRecompiler } from "../../../../specs/language/system/recompile.ts";
import { listHandlerFunctions } from "../../model/definition/large-arguments.ts";
import { applyRoom } from "../../model/definition/network-room.ts";
import {
  isEndless,
  listNestedTypes,
  MAX_CODE_NUMBER,
  MAX_CONSTANT,
  MIN_BURST,
} from "../../model/definition/wide-types.ts";
import { findWrittenSystem, replaceKinds } from "../../model/definition/written-system.ts";
import type { NetworkRoom } from "../../result.ts";
import { memoizeByObject } from "../../runner/schema/memoize.ts";
import type { Untyped } from "../../runner/schema/schema.ts";
import type { SpecFunction } from "../captures/closures.ts";
import { getParsedText, type Node, replaceChildren } from "../syntax/nodes.ts";
import { type Constant, type FunctionCode, listWithHelpers, readCode } from "./constants.ts";
import { LimitFinder, readsClock } from "./find-limits.ts";

/** A lowered limit is at most this many times the one below it. */
const MAX_RATIO = 4;
/** Below the lowest limit, there is room for what a few nodes have in flight. */
const MIN_BASE = 3;
/** The variable by which a copy gets the copies of its helpers. */
const LOWER = "$quorate_lower";

export interface LoweredSystem {
  readonly spec: AnySpec;
  /** The new value of each limit that has changed, by its written one. */
  readonly limits: NonNullable<NetworkRoom["limits"]>;
}

/** Returns undefined if the spec is no system, or if its handlers have no limit above the length of every burst. */
export const lowerLimits = memoizeByObject((spec: AnySpec): LoweredSystem | undefined => {
  const system = findWrittenSystem(spec);
  if (system === undefined) return undefined;
  const lowering = new Lowering(system);
  if (lowering.values.size === 0) return undefined;
  const { recompile } = findRecompiler(spec)!;
  const kinds = new Map(system.kinds.map((kind) => [kind, lowering.lowerKind(kind)]));
  const { invariants, steps, derived, liveness }: Untyped = spec;
  const properties = mapValues({ invariants, steps, derived, liveness }, (named = {}) =>
    mapValues(named, (property) => lowering.lowerProperty(property)),
  );
  const compiled = recompile(replaceKinds(system, kinds), (claims) => claims);
  return {
    spec: addRecompiler({ ...compiled, ...properties }, recompile),
    limits: Object.fromEntries(lowering.values),
  };
});

/** Like `applyRoom`, and also lowers the limits if the room has any. They are chosen anew, because the code may have changed. */
export const applyRoomAndLimits = (
  declared: Instance<AnySpec>,
  room: NetworkRoom,
): Instance<AnySpec> => {
  const lowered = room.limits && declared?.kind === "instance" && lowerLimits(declared.spec);
  if (!lowered) return applyRoom(declared, room);
  const copy = { ...declared, spec: lowered.spec } as Instance<AnySpec>;
  return { ...applyRoom(copy, { ...room, limits: lowered.limits }), declared } as Instance<AnySpec>;
};

/** Returns a lower value for each large limit. Close limits keep their distance, and a double stays a double. */
export const chooseLowerValues = (limits: readonly number[]): Map<number, number> => {
  const large = [...new Set(limits)].filter((n) => n > MIN_BURST).sort((a, b) => a - b);
  const base = Math.max(MIN_BASE, ...limits.filter((n) => n <= MIN_BURST));
  const maxRatio = Math.min(MAX_RATIO, (MAX_CODE_NUMBER / base) ** (1 / large.length));
  const values = new Map<number, number>();
  let [written, lowered] = [base, base];
  for (const limit of large) {
    const distance = limit - written;
    const scaled = Math.floor(lowered * Math.min(maxRatio, Math.ceil(limit / written)));
    lowered = Math.min(
      limit,
      distance <= base ? lowered + distance : Math.max(scaled, lowered + 1),
    );
    written = limit;
    values.set(limit, lowered);
  }
  return values;
};

class Lowering {
  readonly values: ReadonlyMap<number, number>;
  readonly #handlers: readonly SpecFunction[];
  readonly #bounded: readonly string[];
  /** A constant with one of these labels is a limit wherever it stands, as in `me.sent += BATCH`. */
  readonly #labels: ReadonlySet<string>;

  constructor(system: SystemDefinition) {
    this.#handlers = listWithHelpers(listHandlerFunctions(system));
    this.#bounded = listBoundedNumbers(system);
    const finder = new LimitFinder(this.#handlers, this.#bounded);
    const limits = this.#handlers
      .flatMap((fn) => readCode(fn) ?? [])
      .flatMap((code) => code.constants.filter((constant) => finder.isLimit(constant, code)))
      .filter(({ value }) => Number.isInteger(value) && value <= MAX_CONSTANT);
    this.values = chooseLowerValues(limits.map(({ value }) => value));
    this.#labels = new Set(limits.map(({ label }) => label));
  }

  lowerKind(kind: NodeKind): NodeKind {
    const lowerHandler = (handler: object) =>
      mapValues(handler, (member, name) =>
        ["guard", "effect", "until"].includes(name) ? this.#lower(member) : member,
      );
    const { requests, on, timers } = kind;
    const handlers = mapValues({ requests, on, timers }, (named) => mapValues(named, lowerHandler));
    return { ...kind, ...handlers, start: this.#lower(kind.start) };
  }

  /** A property such as `leadsTo(a, b)` is made again from its parts. */
  lowerProperty(property: Untyped): unknown {
    const call = propertyHelpers.getHelperCall(property);
    if (call === undefined) return this.#lower(property);
    const parts =
      call.helper === "forEach"
        ? [property.domain, (value: unknown) => this.lowerProperty(property.promised(value))]
        : call.functions.map((part) => this.lowerProperty(part));
    const copy =
      call.helper === "when" ? parts[0] : (propertyHelpers as Untyped)[call.helper](...parts);
    return property.when === undefined ? copy : propertyHelpers.when(property.when, copy);
  }

  readonly #lower = (value: unknown): unknown =>
    typeof value === "function" ? this.#copy(value as SpecFunction) : value;

  /** Returns the function itself if neither it nor a helper of it has a limit. */
  readonly #copy = memoizeByObject((fn: SpecFunction): SpecFunction => {
    const code = readCode(fn);
    const functions = listWithHelpers([fn]);
    const hasCandidate = (one: SpecFunction) =>
      readCode(one)?.constants.some(({ value }) => this.values.has(value));
    if (code === undefined || !functions.some(hasCandidate)) return fn;
    const finder = new LimitFinder([...this.#handlers, ...functions], this.#bounded);
    const texts = new Map<Node, string>();
    for (const constant of code.constants)
      if (this.values.has(constant.value) && this.#isLimit(constant, code, finder))
        texts.set(constant.node, String(this.values.get(constant.value)));
    return compileCopy(code, texts, this.#lower);
  });

  #isLimit(constant: Constant, code: FunctionCode, finder: LimitFinder): boolean {
    const sums = constant.ancestors.filter(({ type }) => type === "BinaryExpression");
    const isDuration = sums.length > 0 && readsClock(sums[0]);
    return finder.isLimit(constant, code) || (this.#labels.has(constant.label) && !isDuration);
  }
}

/** Lists the names of the fields whose type is a `range`. The exhaustive search has tried all their values. */
const listBoundedNumbers = ({ kinds }: SystemDefinition): string[] =>
  kinds
    .flatMap((kind) => listNestedTypes({ kind: "record", fields: getFields(kind) }))
    .flatMap((type) => (type.kind === "record" ? Object.entries<Untyped>(type.fields) : []))
    .filter(([, type]) => type.kind === "range" && !isEndless(type))
    .map(([name]) => name);

/** Compiles the function with other texts for some of its nodes. A helper may call it back, so helpers are copied when called. */
const compileCopy = (
  { root, captured, helpers }: FunctionCode,
  texts: ReadonlyMap<Node, string>,
  lower: (helper: unknown) => unknown,
): SpecFunction => {
  const source = getParsedText(root);
  const write = (node: Node): string => {
    if (node.type === "ObjectProperty" && node.shorthand && node.value.type === "Identifier")
      return `${node.value.name}: ${write(node.value)}`;
    const text = texts.get(node) ?? replaceChildren(source, node, write);
    return helpers.has(node) && readCode(helpers.get(node)!) ? `(${LOWER}(${text}))` : text;
  };
  const text = root.type === "ObjectMethod" ? `Object.values({${write(root)}})[0]` : write(root);
  const create = new Function(LOWER, ...captured.keys(), `"use strict"; return (${text});`);
  return create(lower, ...captured.values());
};
