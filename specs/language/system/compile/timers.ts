// Compiles the timers of a node. One with `every` is a step of the protocol, and one with `after` has the role "timeout".
//
// A timer with `forEach` gets the parameter `key`, and is fair for each key. Each timer carries its delay, by which the check of
// goals knows which timers wait for which (checker/search/liveness/timer-order.ts).
import { describeGuard, IMPLICIT_ACTION, markPartEffect, PROCESS_ACTION } from "../../process-metadata.ts";
import { isDeclaredPartial } from "../../types/map-type.ts";
import { OWN_FAIRNESS, type OwnFairness, TIMER_DELAY, type TimerDelay } from "../action-marks.ts";
import { getFields, type Named, type NodeKind, type Untyped } from "../definition.ts";
import { type Compilation, describeActor, getNodeState, getSelf, nameAction, pickArguments } from "./layout.ts";
import { compileHandler, withSourceOf } from "./run-handler.ts";
import {
  buildTimerFlags,
  findExpiryFlag,
  findResetFlag,
  findTimerKeys,
  readTimerField,
  writeTimerField,
} from "./timer-flags.ts";

type Condition = (s: Untyped, args: Untyped) => boolean;

/** What the actions of one timer share. */
interface TimerSite {
  readonly compilation: Compilation;
  readonly kind: NodeKind;
  readonly label: string;
  readonly timer: Untyped;
  /** The parameter `key`, if the timer has `forEach`. */
  readonly keyParams: Named;
}

/** Returns the hidden fields that the timers add to a node. */
export const buildTimerFields = (compilation: Compilation, kind: NodeKind): Named => buildTimerFlags(compilation, kind);

export const compileTimers = (compilation: Compilation, kind: NodeKind): Named =>
  Object.assign({}, ...Object.keys(kind.timers).map((label) => compileTimer(compilation, kind, label)));

const compileTimer = (compilation: Compilation, kind: NodeKind, label: string): Named => {
  const timer = kind.timers[label];
  const keys = findTimerKeys(compilation, kind, label);
  const site: TimerSite = { compilation, kind, label, timer, keyParams: keys === undefined ? {} : { key: keys } };
  const name = nameAction(compilation.system, kind, label);
  const resetFlag = findResetFlag(compilation, kind, label);
  const expiryFlag = findExpiryFlag(compilation, kind, label);
  const running = buildRunningConditions(site, resetFlag);
  const waiting = { ...(timer.after !== undefined && { role: "timeout" }), [TIMER_DELAY]: describeDelay(site) };
  const restart = resetFlag && { [`${name}Runs`]: compileFlagStep(site, resetFlag, false, `${label} was reset`) };
  if (expiryFlag === undefined) return { [name]: { ...waiting, ...compileFiring(site, running, undefined) }, ...restart };

  const hasExpired = withSourceOf(`me.${expiryFlag}`, testFlag(site, expiryFlag, true));
  const firing = compileFiring(site, { ...running, hasExpired }, expiryFlag);
  // The timer expires under the guard of its firing, which a mutant may replace.
  const compileExpiry = ({ guard }: Untyped): Untyped => {
    const conditions = Object.values<Condition>(guard).filter((condition) => condition !== hasExpired);
    const isRunning: Condition = (s, args) => conditions.every((holds) => holds(s, args));
    return compileFlagStep(site, expiryFlag, true, `${label} is running`, isRunning);
  };
  const recompile = (actions: Untyped) => ({ guard: compileExpiry(actions[name]).guard });
  return {
    [name]: firing,
    [`${name}Expires`]: { ...waiting, ...compileExpiry(firing), [IMPLICIT_ACTION]: recompile },
    ...restart,
  };
};

const getOwnState = (s: Untyped, kind: NodeKind, args: Untyped): Untyped => getNodeState(s, kind, getSelf(kind, args));

/** A timer without `forEach` may have a choice that is called `key`. */
const getKey = (timer: Untyped, args: Untyped): Untyped => (timer.forEach === undefined ? undefined : args.key);

const testFlag =
  ({ kind, timer }: TimerSite, flag: string, value: boolean): Condition =>
  (s, args) =>
    readTimerField(getOwnState(s, kind, args), flag, getKey(timer, args)) === value;

/** Returns the conditions under which a timer runs, apart from its guard. */
const buildRunningConditions = (site: TimerSite, resetFlag: string | undefined): Named<Condition> => {
  const { kind } = site;
  const { forEach } = site.timer;
  const mayLackKey = forEach !== undefined && isDeclaredPartial(getFields(kind)[forEach]);
  const hasKey: Condition = (s, args) => getOwnState(s, kind, args)[forEach].has(args.key);
  return {
    ...(mayLackKey && { hasKey: withSourceOf(`me.${forEach}.has(key)`, hasKey) }),
    ...(resetFlag && { notReset: withSourceOf(`!me.${resetFlag}`, testFlag(site, resetFlag, false)) }),
  };
};

const compileFiring = (site: TimerSite, conditions: Named<Condition>, expiryFlag: string | undefined): Untyped => {
  const { compilation, kind, label, timer, keyParams } = site;
  const choices = compilation.types.translateParameters(timer.choose);
  const actor = describeActor(kind, { ...keyParams, ...choices });
  const fairness: OwnFairness = {
    kind: expiryFlag === undefined ? "weak" : "strong",
    each: Object.keys(actor.params),
    isRandom: Object.keys(choices).length > 0,
  };
  const clearExpiry = (s: Untyped, args: Untyped) =>
    writeTimerField(getOwnState(s, kind, args), expiryFlag!, getKey(timer, args), false);
  return {
    ...actor,
    [OWN_FAIRNESS]: fairness,
    ...compileHandler(compilation, kind, label, timer, {
      getId: (args) => getSelf(kind, args),
      listInputs:
        timer.forEach === undefined
          ? (args) => [pickArguments(args, timer.choose)]
          : (args) => [args.key, pickArguments(args, timer.choose)],
      conditions,
      ...(expiryFlag && { before: clearExpiry }),
    }),
  };
};

/** Returns the hidden step that gives a flag this value. */
const compileFlagStep = (site: TimerSite, flag: string, value: boolean, enabledIf: string, mayTake?: Condition): Untyped => {
  const { kind, timer, keyParams } = site;
  const isChange = testFlag(site, flag, !value);
  const guard: Condition = mayTake === undefined ? isChange : (s, args) => isChange(s, args) && mayTake(s, args);
  const effect = (s: Untyped, args: Untyped) => writeTimerField(getOwnState(s, kind, args), flag, getKey(timer, args), value);
  markPartEffect(effect);
  return {
    ...describeActor(kind, keyParams),
    guard: describeGuard(guard, enabledIf),
    effect,
    [IMPLICIT_ACTION]: () => ({}),
    [PROCESS_ACTION]: { process: kind.name },
  };
};

const describeDelay = ({ kind, label, timer }: TimerSite): TimerDelay => {
  const delaysMs: number[] = [timer.every ?? timer.after].flat();
  const [minMs, maxMs] = [Math.min(...delaysMs), Math.max(...delaysMs)];
  const duration = minMs === maxMs ? `${minMs} ms` : `${minMs} to ${maxMs} ms`;
  return { minMs, maxMs, title: `${kind.name}.${label} (${timer.after === undefined ? "every" : "after"} ${duration})` };
};
