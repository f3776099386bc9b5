// Shows a spec's function a state whose networks it cannot read.
//
// The merged search does not know which messages are really in flight. So when a guard such as
//
//     (s) => !s.network.some((m) => m.type === "Ping") && s.up
//
// asks, it is run once with each possible answer. It *may hold* if any run returns true: here, exactly
// when `s.up`. A question with too many answers, such as a loop over the network, leaves the result unknown.
//
// The callback itself never runs, because there is no message to give it. The runs also stop at the
// first one that returns true. So skipped-code.ts looks for errors in that code later. If the callback may
// have a side effect, the result is unknown.

import { equal } from "../../../../specs/language/equal.ts";
import type { NetworkVariable } from "../../../core/model/definition/networks.ts";
import { markStandIn } from "../../../core/model/state/stand-ins.ts";
import { dropStack } from "../../../core/runner/effects/reused-error.ts";
import { listChannels } from "../../../core/runner/schema/endpoints.ts";
import { memoizeByObject } from "../../../core/runner/schema/memoize.ts";
import {
  countValues,
  getMessageSchema,
  type NetworkSchema,
  type Untyped,
} from "../../../core/runner/schema/schema.ts";
import { buildValue } from "../../../core/runner/state/build-state.ts";
import { requireBooleanResult } from "../compiled/memo/memoized-predicates.ts";
import { isSimplePredicate } from "../compiled/state/accessors/isolated-predicates.ts";
import { findHighestComparedCount } from "./compared-counts.ts";
import type { Message } from "./network-edits.ts";
import { findUnsafeCode } from "./purity.ts";

/** A predicate that needs more runs than this has an unknown result. */
const MAX_RUNS = 256;

/** Ends a run whose result is unknown. */
const UNKNOWN = dropStack(new Error("the messages in flight are not known"));

/**
 * Whether a callback hands over only its result. If `(m) => (sum += m.amount) > 9` were skipped, `sum`
 * would stay 0 whatever the answer. When in doubt, it may not be skipped. Even one without side
 * effects can throw into a `try`.
 */
const canSkip = (callback: SpecCode, callers: readonly SpecCode[]): boolean => {
  const unsafeCode = callers.flatMap((caller) => findUnsafeCode(caller) ?? []);
  if (unsafeCode.length === 0) return true;
  if (/\btry\b/.test([...callers, ...unsafeCode].join(" "))) return false;
  return isSimplePredicate(String(callback)) || findUnsafeCode(callback) === undefined;
};

/** These ways to examine an object would otherwise find it empty. */
const createReflectionTraps = (giveUp: () => never): ProxyHandler<object> => ({
  has: giveUp,
  ownKeys: giveUp,
  getOwnPropertyDescriptor: giveUp,
  getPrototypeOf: giveUp,
  defineProperty: giveUp,
  deleteProperty: giveUp,
});

/** Returns an object whose members come from `get`. Any other use of it calls `giveUp`. */
export const createStandIn = (
  get: (member: string | symbol) => unknown,
  giveUp: () => never,
): object =>
  markStandIn(
    new Proxy(
      {},
      { ...createReflectionTraps(giveUp), get: (_, member) => get(member), set: giveUp },
    ),
  );

/** Returns the state with other objects for its networks. Listing its variables calls `giveUp`. */
export const replaceNetworks = (
  state: Untyped,
  networks: readonly NetworkVariable[],
  getReplacement: (network: NetworkVariable) => unknown,
  giveUp: () => never,
): Untyped => {
  const findNetwork = (variable: string | symbol) => networks.find(({ name }) => name === variable);
  const get = (_: object, variable: string | symbol): unknown => {
    const network = findNetwork(variable);
    return network === undefined ? state[variable] : getReplacement(network);
  };
  const set = (_: object, variable: string | symbol, value: unknown): boolean => {
    if (findNetwork(variable) !== undefined) giveUp();
    state[variable] = value;
    return true;
  };
  return new Proxy({}, { ...createReflectionTraps(giveUp), get, set });
};

const emptyNetworks = new WeakMap<NetworkSchema, Untyped>();

/** Returns the network as the reference engine has it, without messages. It rejects invalid calls. */
export const getEmptyNetwork = ({ name, schema }: NetworkVariable): Untyped => {
  if (!emptyNetworks.has(schema)) emptyNetworks.set(schema, buildValue(schema, [], name, name));
  return emptyNetworks.get(schema);
};

const holdAlone = memoizeByObject(
  ({ network: { name, schema }, value }: Message): Untyped =>
    buildValue(schema, [value], name, name),
);

/** The most messages that a network can hold. */
const countCapacity = (schema: NetworkSchema): number => {
  const { atMost = countValues(getMessageSchema(schema)), discipline } = schema;
  return discipline === "ordered" ? atMost * listChannels(schema).length : atMost;
};

const getComparedCounts = memoizeByObject((_: readonly SpecCode[]) => new Map<string, number>());

/** Whether the code compares counts only with numbers up to this network's capacity, so that all higher counts are alike. */
const isCapacityEnough = (
  code: readonly SpecCode[],
  { name, schema }: NetworkVariable,
): boolean => {
  const highest = getComparedCounts(code);
  if (!highest.has(name)) highest.set(name, findHighestComparedCount(code, name));
  return highest.get(name)! <= countCapacity(schema);
};

/** What a predicate has asked about the networks, in any call so far. */
export interface NetworkReads {
  hasRead: boolean;
  /** Whether a result was ruled out by counts up to `atMost`. A larger count might still give it. */
  needsCapacity: boolean;
  /** Whether some of its code did not run, such as the function that it passes to `some`. */
  hasSkippedCode: boolean;
}

export const createNetworkReads = (): NetworkReads => ({
  hasRead: false,
  needsCapacity: false,
  hasSkippedCode: false,
});

/** Answers the questions of one run, and then steps to the next combination, like an odometer. */
class Answers {
  readonly #reads: NetworkReads;
  readonly #digits: { answer: number; readonly count: number }[] = [];
  readonly #possible: HiddenPredicate["possible"];
  readonly #code: readonly SpecCode[];
  #asked = 0;
  isUnknown = false;
  /** Whether it has given a count, and a higher one than all that it tries could change the result. */
  hasCounted = false;

  constructor(
    reads: NetworkReads,
    possible: HiddenPredicate["possible"],
    code: readonly SpecCode[],
  ) {
    this.#code = code;
    this.#reads = reads;
    this.#possible = possible;
  }

  readonly giveUp = (): never => {
    this.#reads.hasRead = this.#reads.hasSkippedCode = true;
    this.isUnknown = true;
    throw UNKNOWN;
  };

  /** Returns false if all combinations have been tried. */
  advance(): boolean {
    const digits = this.#digits;
    this.#asked = 0;
    while (digits.length > 0 && ++digits.at(-1)!.answer === digits.at(-1)!.count) digits.pop();
    return digits.length > 0;
  }

  #choose(count: number): number {
    this.#reads.hasRead = true;
    this.#digits[this.#asked] ??= { answer: 0, count };
    return this.#digits[this.#asked++].answer;
  }

  /** A step that a bound cuts off may overfill the network, so one more answer is possible. */
  #chooseCount(network: NetworkVariable): number {
    this.hasCounted ||= !isCapacityEnough(this.#code, network);
    return this.#choose(countCapacity(network.schema) + 2);
  }

  /** Stands in for the array that `where` or `filter` returns. It has any number of copies of these messages, or none. */
  #select(network: NetworkVariable, messages: readonly unknown[]): object {
    if (messages.length === 0) return [];
    const getMember = (member: string | symbol): unknown => {
      if (member === "length" && isCapacityEnough(this.#code, network))
        return this.#chooseCount(network);
      if (member !== "some" && member !== "every" && member !== "filter") return this.giveUp();
      return (callback: SpecCode) => {
        // A second parameter would get the place of the message, which is not known.
        if (callback?.length !== 1 || !canSkip(callback, this.#code)) this.giveUp();
        const matching = messages.filter((message) => callback(message));
        if (member === "filter") return this.#select(network, matching);
        const ifEmpty = member === "every";
        return matching.length === (ifEmpty ? messages.length : 0)
          ? ifEmpty
          : this.#choose(2) === 1;
      };
    };
    return createStandIn(getMember, this.giveUp);
  }

  getMember(network: NetworkVariable, member: string | symbol): unknown {
    const empty = getEmptyNetwork(network);
    const possible = this.#possible?.filter((message) => message.network === network);
    if (possible?.length === 0 && member === "size") return 0;
    const createMethod =
      (answer: (answering?: readonly Message[]) => unknown) => (argument: unknown) => {
        const ifEmpty = empty[member](argument);
        const isCallback = typeof argument === "function";
        if (isCallback && !canSkip(argument as SpecCode, this.#code)) this.giveUp();
        // If no possible message alone changes the answer, then no mixture of them does. All are tried,
        // because the callback may throw on any of them.
        const isIgnored = (message: Message) =>
          equal(holdAlone(message)[member](argument), ifEmpty);
        const answering = possible?.filter((message) => !isIgnored(message));
        if (answering?.length === 0) return ifEmpty;
        this.#reads.hasSkippedCode ||= isCallback;
        return answer(answering);
      };
    switch (member) {
      case "size":
        return this.#chooseCount(network);
      case "count":
      case "copies":
        return createMethod(() => this.#chooseCount(network));
      case "some":
      case "every":
      case "has":
        return createMethod(() => this.#choose(2) === 1);
      case "where":
      case "filter":
        return createMethod((selected) =>
          selected
            ? this.#select(
                network,
                selected.flatMap((one) => [...holdAlone(one)]),
              )
            : this.giveUp(),
        );
      default:
        // A misspelled member is an error, which reading the real one throws.
        void empty[member];
        return this.giveUp();
    }
  }
}

type Predicate = (...inputs: Untyped[]) => boolean;
type SpecCode = (...inputs: Untyped[]) => unknown;

export interface SpecPredicate {
  readonly holds: Predicate;
  /** The author's own functions that it calls. */
  readonly code: readonly SpecCode[];
}

/** Its first `states` inputs are states. */
export interface HiddenPredicate extends SpecPredicate {
  readonly states: 1 | 2;
  readonly networks: readonly NetworkVariable[];
  readonly reads: NetworkReads;
  /** If given, no other message is in flight. */
  readonly possible?: readonly Message[] | undefined;
}

/** Returns a test of whether the predicate can return `wanted`, for some messages in flight. */
export const mayReturn =
  (
    wanted: boolean,
    { holds, code, states, networks, reads, possible }: HiddenPredicate,
  ): Predicate =>
  (...inputs) => {
    const answers = new Answers(reads, possible, code);
    const { giveUp } = answers;
    const hide = (network: NetworkVariable) =>
      createStandIn((member) => answers.getMember(network, member), giveUp);
    const hidden = inputs.map((input, i) =>
      i < states ? replaceNetworks(input, networks, hide, giveUp) : input,
    );
    for (let run = 0; run < MAX_RUNS; run++) {
      try {
        // The predicate may have caught the error that was meant to end it.
        const result = holds(...hidden);
        if (answers.isUnknown || requireBooleanResult(result) === wanted) return true;
      } catch (error) {
        if (answers.isUnknown) return true;
        throw error;
      }
      if (answers.advance()) continue;
      reads.needsCapacity ||= answers.hasCounted;
      return false;
    }
    reads.hasSkippedCode = true;
    return true;
  };
