// The text of the WebAssembly module. It depends only on the shape of the model: what recipes and properties do is data, in memos,
// so the module is compiled once. The parent's lanes are the locals p0, p1, ..., and the successor's s0, s1, ...
import type { Model } from "../../../../model/definition/model.ts";
import { loadMask, lookUp, REHASH, skipIfInRow } from "./lookup-source.ts";
import {
  ANSWER,
  CELL,
  ENABLED,
  EXPANDED,
  LIST,
  MEMO,
  type MemoryLayout,
  RETURNED,
  STEP,
} from "./memory-layout.ts";
import { operateSource, operationsSource } from "./slots-source.ts";
import {
  add,
  expandShorthands,
  fold,
  hash,
  load,
  load64,
  locals,
  readField,
  same,
  set,
  storeLanes,
  times,
  unless,
  when,
  whileTrue,
} from "./wat.ts";

const parentLanes = ({ lanes }: MemoryLayout): string[] => times(lanes, (i) => `@p${i}`);
const successorLanes = ({ lanes }: MemoryLayout): string[] => times(lanes, (i) => `@s${i}`);
const transitionLanes = (plan: MemoryLayout): string[] => [
  ...successorLanes(plan),
  ...parentLanes(plan),
  load64("@step", STEP.action),
];

const eachMemo = (first: string, body: string): string =>
  `${set("memo", first)} ${whileTrue("@memo", `${body} ${set("memo", load("@memo", MEMO.next))}`)}`;

const firstMemo = (name: keyof typeof LIST): string => load(`#${LIST[name]}`);

/** Marks the steps that a list of memos finds enabled. */
const enable = (plan: MemoryLayout, first: string, position: string, usual = ""): string =>
  eachMemo(
    first,
    `${lookUp(plan, parentLanes(plan))} ${usual}
    ${whileTrue(
      `(i32.ne @answer #${ANSWER.noSteps})`,
      `${set("position", position)}
      (i32.store offset=${plan.at.steps} (i32.shl @position #2) ${load("@answer", CELL.step)})
      ${
        plan.positions <= 64
          ? set("bits", "(i64.or @bits (i64.shl (i64.const 1) (i64.extend_i32_u @position)))")
          : `${set("row", "(i32.shl (i32.shr_u @position #6) #3)")}
      (i64.store offset=${plan.at.enabled} @row
        (i64.or ${load64("@row", plan.at.enabled)} (i64.shl (i64.const 1) (i64.extend_i32_u @position))))`
      }
      ${set("answer", load("@answer", CELL.next))}`,
    )}`,
  );

const enableListed = (plan: MemoryLayout): string =>
  enable(
    plan,
    firstMemo("listed"),
    load("@answer", CELL.position),
    `${set("bits", `(i64.or @bits ${load64("@answer", ENABLED.usual)})`)} ${set("answer", load("@answer", ENABLED.others))}`,
  );

/** Each network has a memo that leads from a message to the memos of the actions that draw it. */
const enableDrawn = (plan: MemoryLayout, network: MemoryLayout["networks"][number]): string => {
  const members =
    network.kind === "slots"
      ? network.slots.map(([member]) => readField("p", member))
      : network.queues.map(({ length, items }, queue) =>
          items.length === 0
            ? "#0"
            : `(select (i32.add ${readField("p", items[0][0])} #${queue * network.encoding.codec.sizes[0] + 1}) #0 ${readField("p", length)})`,
        );
  const position = `(i32.add ${load("@answer", CELL.position)} (i32.mul @place ${load("@answer", CELL.stride)}))`;
  return `
  ${members.map((member, i) => `(i32.store #${plan.at.slots + 4 * i} ${member})`).join(" ")}
  ${set("place", "#0")}
  ${whileTrue(
    `(i32.lt_u @place #${members.length})`,
    `${when(
      `(local.tee $member ${load("(i32.shl @place #2)", plan.at.slots)})`,
      `${set("memo", "@network")} ${lookUp(plan, ["(i64.extend_i32_u @member)"])} ${enable(plan, load("@answer"), position)}`,
    )}
    ${add("place", 1)}`,
  )}
  ${set("network", load("@network", MEMO.next))}`;
};

const addToCounter = (by: number): string =>
  `(i32.store @counter (i32.add ${load("@counter")} #${by}))`;
const raiseCounter = ({ at }: MemoryLayout): string =>
  `${addToCounter(1)} (i32.store offset=${at.raised} @raised @counter) ${add("raised", 4)}`;

/** Counts the step for each network that dropped a message in it. */
const countLosses = (plan: MemoryLayout, firstCounter: number): string =>
  times(plan.lossy.length, (i) =>
    when(
      `(i32.and @losses #${1 << i})`,
      `${set("counter", `#${plan.at.counters + 4 * (firstCounter + i)}`)} ${raiseCounter(plan)}`,
    ),
  ).join(" ");

/** The first bound that fails cuts the step, and counts it. */
const checkBounds = (
  plan: MemoryLayout,
  name: "allow" | "within",
  counter: number,
  lanes: readonly string[],
  ifCut: string,
): string => `
  ${set("counter", `#${plan.at.counters + 4 * counter}`)}
  ${eachMemo(
    firstMemo(name),
    `${lookUp(plan, lanes)}
    ${when(`(i32.eq @answer #${ANSWER.fails})`, `${raiseCounter(plan)} ${ifCut} (br $taken)`)}
    ${add("counter", 4)}`,
  )}`;

/** Of the steps from one state that change nothing that a memo reads, only the first is looked up: all have the same key. */
const checkStepProperties = (plan: MemoryLayout): string => {
  const changed = times(plan.lanes, (i) => `(i64.and (i64.xor @s${i} @p${i}) ${loadMask(i)})`);
  return eachMemo(
    firstMemo("steps"),
    `(block $holds
      ${when(
        `(i64.eqz ${fold("i64.or", [...changed, loadMask(2 * plan.lanes)])})`,
        `(br_if $holds (i32.eq ${load("@memo", MEMO.stillFor)} (global.get $serial)))
        (i32.store offset=${MEMO.stillFor} @memo (global.get $serial))`,
      )}
      ${skipIfInRow(plan, lookUp(plan, transitionLanes(plan)))})`,
  );
};

const findRecent = (plan: MemoryLayout): string =>
  set(
    "recent",
    `(i32.mul (i32.shr_u ${hash(successorLanes(plan))} #${32 - plan.filterBits}) #${8 * plan.lanes})`,
  );

/**
 * Takes `$step`, in the order of `done` in kernel/expand-source.ts. Every successor is written, and the next one overwrites it if it
 * is known. A branch could not be predicted, and would wait for the filter's memory.
 */
const takeStep = (
  plan: MemoryLayout,
  { actions, allow, within, steps, liveness }: Model,
): string => {
  const { at, lanes } = plan;
  const after = successorLanes(plan);
  const written = (i: number) =>
    `(i64.or (i64.and @p${i} ${load64("@step", STEP.lanes + 16 * i)}) ${load64("@step", STEP.lanes + 16 * i + 8)})`;
  const isParent = same(after, (i) => `@p${i}`);
  const isRecent = `(i32.and @isFiltered ${same(after, (i) => load64("@recent", at.filter + 8 * i))})`;
  return `(block $taken
    ${times(lanes, (i) => set(`s${i}`, written(i))).join(" ")}
    ${plan.lossy.length > 0 ? set("losses", load("@step", STEP.losses)) : ""}
    ${plan.slots.length > 0 ? `${set("operation", load("@step", STEP.operations))} ${operationsSource(plan)}` : ""}
    ${countLosses(plan, actions.length + within.length)}
    ${set("isLive", `(i32.or @isLive ${load("@step", STEP.isLive)})`)}
    ${allow.length > 0 ? checkBounds(plan, "allow", actions.length + within.length + plan.lossy.length, transitionLanes(plan), "") : ""}
    ${set("counter", load("@step", STEP.counter))} ${raiseCounter(plan)}
    ${steps.length > 0 ? checkStepProperties(plan) : ""}
    ${storeLanes("@fresh", at.fresh, after)}
    ${liveness.length > 0 ? `(i32.store offset=${at.freshTags} @fresh ${load("@step", STEP.tag)})` : ""}
    ${findRecent(plan)}
    ${set("fresh", `(i32.add @fresh (i32.mul (i32.eqz (i32.or ${isParent} ${isRecent})) #${8 * lanes}))`)})`;
};

/** Checks the successors that the filter let through, and returns those within the bounds. */
const returnFresh = (plan: MemoryLayout, { actions, within, liveness }: Model): string => {
  const { at, lanes, words } = plan;
  const after = successorLanes(plan);
  const properties = (name: "inside" | "outside") => eachMemo(firstMemo(name), lookUp(plan, after));
  return whileTrue(
    "(i32.lt_u @next @fresh)",
    `(block $taken
      ${times(lanes, (i) => set(`s${i}`, load64("@next", at.fresh + 8 * i))).join(" ")}
      ${within.length > 0 ? checkBounds(plan, "within", actions.length, after, properties("outside")) : ""}
      ${properties("inside")}
      (br_if $leave (i32.ge_s @returned @room))
      ${when("@isFiltered", `${findRecent(plan)} ${storeLanes("@recent", at.filter, after)}`)}
      ${storeLanes(`(i32.mul @returned #${4 * words})`, at.successors, after)}
      (i32.store offset=${at.parents} (i32.shl @returned #2) @state)
      ${liveness.length > 0 ? `(i32.store offset=${at.tags} (i32.shl @returned #2) ${load("@next", at.freshTags)})` : ""}
      ${add("returned", 1)})
    ${add("next", 8 * lanes)}`,
  );
};

/** Takes the enabled steps in declared order. */
const takeAll = (plan: MemoryLayout, model: Model): string => {
  const position = "(i32.add (i32.shl @row #3) (i32.wrap_i64 (i64.ctz @bits)))";
  const ofRow = whileTrue(
    "(i64.ne @bits (i64.const 0))",
    `${set("step", load(`(local.tee $position (i32.shl ${position} #2))`, plan.at.steps))}
    (i32.store offset=${plan.at.steps} @position ${load("@position", plan.at.usual)})
    ${set("bits", "(i64.and @bits (i64.sub @bits (i64.const 1)))")}
    ${takeStep(plan, model)}`,
  );
  if (plan.positions <= 64) return ofRow;
  return `${set("row", "#0")} ${whileTrue(
    `(i32.lt_u @row #${Math.ceil(plan.positions / 8)})`,
    `${set("bits", `(i64.or @bits ${load64("@row", plan.at.enabled)})`)}
    (i64.store offset=${plan.at.enabled} @row (i64.const 0)) ${ofRow} ${add("row", 8)}`,
  )}`;
};

/** `$expand` returns 0, with nothing counted or returned, if the state is left to JavaScript. */
const expandSource = (plan: MemoryLayout, model: Model): string => {
  const { at, lanes, words } = plan;
  const lane = (i: number) =>
    `(${2 * i + 1 < words ? "i64.load" : "i64.load32_u"} offset=${at.states + 8 * i} (i32.mul @state #${4 * words}))`;
  return `
  (func $expand (param $state i32) (param $room i32) (param $isFiltered i32) (result i32)
    ${locals("i32", ["memo", "entry", "shift", "answer", "position", "row", "network", "place", "member"])}
    ${locals("i32", ["step", "operation", "counter", "raised", "recent", "fresh", "next", "returned", "isLive"])}
    ${locals("i32", ["rows", "change", "bitsAt", "operated", "losses"])}
    ${locals("i64", ["bits", ...times(lanes, (i) => `p${i}`), ...times(lanes, (i) => `s${i}`), ...times(2 * lanes + 1, (i) => `k${i}`)])}
    (global.set $serial (i32.add (global.get $serial) #1))
    ${times(lanes, (i) => set(`p${i}`, lane(i))).join(" ")}
    (block $leave
      ${enableListed(plan)}
      ${set("network", firstMemo("drawn"))}
      ${plan.networks.map((network) => enableDrawn(plan, network)).join("\n")}
      ${set("returned", load(`#${RETURNED}`))}
      ${takeAll(plan, model)}
      ${returnFresh(plan, model)}
      ${model.deadlock ? unless("@isLive", eachMemo(firstMemo("terminal"), lookUp(plan, parentLanes(plan)))) : ""}
      (i32.store #${RETURNED} @returned)
      (return #1))
    ${whileTrue("@raised", `${add("raised", -4)} ${set("counter", load("@raised", at.raised))} ${addToCounter(-1)}`)}
    (memory.fill #${at.enabled} #0 #${at.steps - at.enabled})
    (memory.copy #${at.steps} #${at.usual} #${4 * plan.positions})
    #0)`;
};

export const moduleSource = (plan: MemoryLayout, model: Model): string =>
  expandShorthands(`(module
  (import "host" "memory" (memory 1))
  (import "host" "miss" (func $miss (param i32 i32) (result i32)))
  (global $serial (mut i32) #0)
  ${plan.slots.length > 0 ? operateSource(plan) : ""}
  ${expandSource(plan, model)}
  ${REHASH}
  (func (export "expand") (param $states i32) (param $room i32) (param $isFiltered i32) (result i32) (local $state i32)
    (i32.store #${RETURNED} #0)
    ${whileTrue(
      "(i32.lt_u @state @states)",
      `(i32.store #${EXPANDED} @state)
      ${unless("(call $expand @state @room @isFiltered)", "(return @state)")}
      ${add("state", 1)}`,
    )}
    @state))`);
