// Compiles a system again with much larger types, for the random runs that end its check and for their traces.
//
//     declared                      in the wide spec
//     counter(2)                    counts far beyond the largest argument, and to 40 as the key of a map
//     opaque("key", 2)              8 values
//     listOf(Job, { atMost: 2 })    1,150 rows, and so for a set
//     args: { amount: counter(2) }  0 to 5, and the numbers around those in the system's own code
//
// Such a spec is too large to search, but plain states take its steps as fast as any others. A step does copy each table that
// it changes, with a place for every key. So only the runs that fill the tables ask for more `keys`, such as 160.
//
// The spec has no goals, because their fairness would be as large as its types. `getWideGoals` has them apart from it.
import { mapValues } from "../../../../specs/language/generated.ts";
import { type AnySpec, type Instance, leadsTo } from "../../../../specs/language/index.ts";
import { KEEPS_LONG_HISTORY } from "../../../../specs/language/system/compile/history.ts";
import type {
  Named,
  NodeKind,
  SystemDefinition,
} from "../../../../specs/language/system/definition.ts";
import { findRecompiler } from "../../../../specs/language/system/recompile.ts";
import type { NetworkRoom } from "../../result.ts";
import { memoizeByObject } from "../../runner/schema/memoize.ts";
import type { Untyped } from "../../runner/schema/schema.ts";
import { listWideValuesIn } from "./wide-listings.ts";
import { MAX_ROWS, MAX_USUAL_KEYS, WideTypes } from "./wide-types.ts";
import { findWrittenSystem, replaceKinds } from "./written-system.ts";

/** The history holds this many entries, and some more for each key, whose messages may be sent again. */
const [MIN_HISTORY_ENTRIES, HISTORY_ENTRIES_PER_KEY] = [120, 4];

const WIDE_GOALS = Symbol("the goals of a wide spec");

/** Whether the instance consists of nodes that start as running ones do. A hand-made state fits only the declared types. */
export const canWiden = ({ spec, options }: Instance<AnySpec>): boolean =>
  options.init === undefined && findWrittenSystem(spec) !== undefined;

/** Returns the instance itself if it cannot be widened. */
export const widenInstance = (
  instance: Instance<AnySpec>,
  { keys = 0, amounts }: NetworkRoom,
): Instance<AnySpec> => {
  if (!canWiden(instance)) return instance;
  const { within, allow, faultsWithin } = instance.options;
  const options = { within, allow, faultsWithin, deadlockAllowed: "a random run ends anywhere" };
  const specs = getWideSpecs(instance.spec);
  const sizes = `${keys} ${amounts}`;
  if (!specs.has(sizes))
    specs.set(sizes, widenSpec(instance.spec, Math.min(keys, MAX_ROWS), amounts));
  return { ...instance, spec: specs.get(sizes), options } as Instance<AnySpec>;
};

/** Returns the declared spec's `liveness`, for the states of this wide one. The goal of an `until` has `isReply`. */
export const getWideGoals = (wide: AnySpec): Named => (wide as Untyped)[WIDE_GOALS];

const getWideSpecs = memoizeByObject((_: AnySpec) => new Map<string, AnySpec>());

const widenSpec = (spec: AnySpec, keys: number, amounts: NetworkRoom["amounts"]): AnySpec => {
  const system = findWrittenSystem(spec)!;
  const types = new WideTypes(system, keys, amounts);
  const followsCalls =
    keys <= MAX_USUAL_KEYS || ("waiting" in spec.state && "history" in spec.state);
  const definition = widenDefinition(system, types, followsCalls);
  const { invariants, steps, derived, liveness = {} }: Untyped = spec;
  const wide = findRecompiler(spec)!.recompile(definition, (claims) => ({
    faults: claims.faults,
    history: claims.history,
    [KEEPS_LONG_HISTORY]: MIN_HISTORY_ENTRIES + HISTORY_ENTRIES_PER_KEY * keys,
    hidden: claims.hidden,
    ...mapValues({ invariants, steps, derived }, (named = {}) =>
      mapValues(named, (holds) => listWideValuesIn(holds, types.listed)),
    ),
  }));
  const goals = mapValues(liveness, (goal, name) =>
    "until" in goal ? buildReplyGoal(name.replace(/Replies$/, "")) : widenGoal(goal, types),
  );
  return { ...wide, [WIDE_GOALS]: goals };
};

const countWaitingCalls = (s: Untyped, request: string): number =>
  Object.hasOwn(s, "waiting") ? s.waiting[request].size : 0;

const buildReplyGoal = (request: string): object =>
  Object.assign(
    leadsTo(
      (s: Untyped) => countWaitingCalls(s, request) > 0,
      (s: Untyped) => countWaitingCalls(s, request) === 0,
    ),
    { isReply: true },
  );

const widenGoal = (goal: Untyped, types: WideTypes): object => {
  if (goal.promised === undefined) return listWideValuesIn(goal, types.listed);
  return Object.assign(() => {}, goal, {
    domain: types.listed.get(goal.domain) ?? goal.domain,
    promised: (value: unknown) => widenGoal(goal.promised(value), types),
  });
};

const widenDefinition = (
  system: SystemDefinition,
  types: WideTypes,
  followsCalls: boolean,
): SystemDefinition => {
  const widenRequest = ({ args, reply, ...request }: Untyped) => ({
    ...request,
    ...(args && { args: types.widenArguments(args) }),
    ...(reply && { reply: types.widenAll(reply) }),
    ...(request.until && (followsCalls ? { mayNeverReply: true } : { until: undefined })),
  });
  // The members of a set with timers are their keys, so all of them are listed.
  const widenFields = ({ timers }: NodeKind, fields: Named): Named => {
    const isTimedSet = (name: string) =>
      fields[name].kind === "set" && Object.values(timers).some(({ forEach }) => forEach === name);
    return mapValues(
      fields,
      (type, name) => types.widenAll({ type }, isTimedSet(name) ? "key" : "value").type,
    );
  };
  const widenKind = (kind: NodeKind): NodeKind => ({
    ...kind,
    durable: widenFields(kind, kind.durable),
    volatile: widenFields(kind, kind.volatile),
    requests: mapValues(kind.requests, widenRequest),
  });
  const messages = mapValues(system.messages, (message) => ({
    ...message,
    fields: types.widenAll(message.fields),
  }));
  const kinds = new Map(system.kinds.map((kind) => [kind, widenKind(kind)]));
  return replaceKinds({ ...system, messages }, kinds);
};
