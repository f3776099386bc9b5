// All steps from a state as code, as far as they are known by now.

import { SpecRuleError } from "../state/encoding/errors.ts";
import { CURRENT } from "../state/encoding/words.ts";
import type { ActionInstance, ReceivingInstances } from "./action-instances.ts";
import { ListedClusters, MessageClusters } from "./cluster-source.ts";
import type { DecisionLeaf } from "./decision-tree.ts";
import { InstanceSource } from "./instance-source.ts";
import type { MemoizedActions, ReceivingAction } from "./memoized-actions.ts";
import { rankTableSource } from "./rank-table-source.ts";

/** Roots go into one function up to this many nodes. */
const NODES_PER_FUNCTION = 400;

/** Messages that an action may have met to have a function each: to optimise one takes as long as to walk it some 100,000 times. */
const MAX_MESSAGE_FUNCTIONS = 64;

const throwFull = (): never => {
  throw new SpecRuleError("full");
};

/** Functions over as many roots as fit each, and the calls of them. */
const listedSource = (
  roots: readonly ActionInstance[],
  text: InstanceSource,
  name: string,
  { action, isEnvironment }: { readonly action: number; readonly isEnvironment: boolean },
): { functions: string; calls: string } => {
  const functions: string[] = [];
  const calls: string[] = [];
  for (let i = 0; i < roots.length; ) {
    const bodies: string[] = [];
    for (
      let nodes = 0;
      i < roots.length && (bodies.length === 0 || nodes + roots[i].tree.size <= NODES_PER_FUNCTION);
      i++
    ) {
      nodes += roots[i].tree.size;
      bodies.push(text.treeSource(roots[i]));
    }
    const part = `${name}_${functions.length}`;
    functions.push(
      `function ${part}() { ${text.functionBody(bodies.join("\n"), action, isEnvironment)} }`,
    );
    calls.push(`${part}();`);
  }
  return { functions: functions.join("\n"), calls: calls.join(" ") };
};

/** A loop over the messages, with a function for each message that was ever met; the others are walked. */
const receivingSource = (
  { receiving: drawn, messages: from }: ReceivingAction,
  text: InstanceSource,
  action: number,
  isEnvironment: boolean,
): { functions: string; calls: string } => {
  const held = text.nameSlots(from);
  const at = text.receivers.push(drawn) - 1;
  const known = [...drawn.known];
  const functions = known.flatMap(([rank, roots]) =>
    Array.from({ length: drawn.before }, (_, b) => {
      const bodies = roots
        .slice(b * drawn.after, (b + 1) * drawn.after)
        .map((root) => text.treeSource(root));
      return `function d${action}_${b}_${rank}() { ${text.functionBody(bodies.join("\n"), action, isEnvironment)} }`;
    }),
  );
  const tables = Array.from({ length: drawn.before }, (_, b) =>
    rankTableSource(
      `T${action}_${b}`,
      known.map(([rank]) => [rank - drawn.first, `d${action}_${b}_${rank}`]),
      "undefined",
    ),
  );
  const loops = Array.from(
    { length: drawn.before },
    (_, b) => `
    for (let i = 0, rank = ${held}.rankAt(0); rank >= 0; rank = ${held}.rankAt(++i)) {
      if (rank < ${drawn.first} || rank >= ${drawn.end}) continue;
      const known = rank - ${drawn.first}, f = ${tables[b].at("known")};
      if (f !== undefined) f(); else takeDrawn(D[${at}], ${b}, rank);
    }`,
  );
  const name = `s${action}`;
  return {
    functions: `${functions.join("\n")} ${tables.map(({ declared }) => declared).join("\n")} function ${name}() { ${loops.join("\n")} }`,
    calls: `${name}();`,
  };
};

/** Runs of an action's roots, in declared order: those that are looked up in clusters, and those that are not. */
const splitIntoRuns = (
  roots: readonly ActionInstance[],
  clusters: ListedClusters,
): readonly ActionInstance[][] => {
  const runs: ActionInstance[][] = [];
  for (const root of roots) {
    const last = runs.at(-1);
    if (last && clusters.has(last[0]) === clusters.has(root)) last.push(root);
    else runs.push([root]);
  }
  return runs;
};

/** A function of all steps from the state at hand, as far as they are known by now. */
export const compileSteps = (traced: MemoizedActions): (() => void) => {
  traced.isStale = false;
  const { dependencies: frames } = traced.sink;
  frames?.freeze();
  const text = new InstanceSource(traced.fastPathWords, frames);
  const listed = new ListedClusters(traced);
  const networks = MessageClusters.of(traced);
  const functions: string[] = [];
  const calls = traced.instances.flatMap((ways, action) => {
    if (ways === undefined) return `take(${action});`;
    const isEnvironment = traced.isEnvironment(action);
    if ("receiving" in ways) {
      const network = networks.find((one) => one.has(action));
      if (network === undefined && ways.receiving.known.size > MAX_MESSAGE_FUNCTIONS)
        return `take(${action});`;
      const source = network
        ? network.steps(ways, action, text, isEnvironment)
        : receivingSource(ways, text, action, isEnvironment);
      functions.push(source.functions);
      return source.calls;
    }
    return splitIntoRuns(ways.listed, listed).map((roots, run) => {
      const name = `s${action}_${run}`;
      const source = listed.has(roots[0])
        ? listed.steps(name, roots, text, isEnvironment)
        : listedSource(roots, text, name, { action, isEnvironment });
      functions.push(source.functions);
      return source.calls;
    });
  });
  const tables = {
    LT: listed.table(traced),
    ...Object.fromEntries(networks.map((one) => [`${one.name}T`, one.table(traced)])),
  };
  const declared = [listed, ...networks].map((clusters) => clusters.declared);
  const lookUps = [
    listed.lookUps,
    ...networks.map((network) => network.lookUps(text.nameSlots(network.messages))),
  ];
  const slots = Object.fromEntries(text.slots.map((each, i) => [`S${i}`, each]));
  const done = Object.fromEntries(
    traced.sink.finishStep.map((each, action) => [`done${action}`, each]),
  );
  const bindings = {
    W: CURRENT,
    R: text.instances,
    L: text.leaves,
    D: text.receivers,
    full: throwFull,
    step: (root: ActionInstance) => traced.step(root),
    apply: (leaf: DecisionLeaf, root: ActionInstance) => traced.apply(leaf, root),
    take: (action: number) => traced.take(action),
    takeDrawn: (drawn: ReceivingInstances, before: number, rank: number) =>
      traced.takeReceiving(drawn, before, rank),
    UNSURE: frames?.alwaysDirty,
    stage: traced.sink.stage,
    tookSteps: traced.sink.countSteps,
    ...tables,
    ...slots,
    ...done,
  };
  const source = `"use strict"; ${declared.join(" ")} ${functions.join("\n")} return () => { ${[...lookUps, ...calls].join(" ")} };`;
  return new Function(...Object.keys(bindings), source)(...Object.values(bindings));
};
