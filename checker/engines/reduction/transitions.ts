// A transition is an action with its arguments. Those that receive from a bag or a queue are found as their messages are.

import type { ModelAction } from "../../model/definition/model.ts";
import {
  type ActionInstance,
  createReceivingInstances,
  listInstances,
  type ReceivingInstances,
} from "../compiled/memo/action-instances.ts";
import { createSlots } from "../compiled/state/accessors/slots.ts";
import { readField } from "../compiled/state/encoding/bit-fields.ts";
import type { Layout } from "../compiled/state/encoding/layout.ts";
import { CURRENT, currentStore } from "../compiled/state/encoding/words.ts";
import { CaseTree } from "./case-tree.ts";
import type { CellEvaluator, MessageGate } from "./cell-evaluator.ts";
import type { Cells } from "./cells.ts";
import { Unproven } from "./unproven.ts";

export interface AnalyzedTransition {
  readonly action: ModelAction;
  readonly step: ActionInstance["step"];
  readonly cases: CaseTree;
}

/** A bag or one queue, and the ranks of the messages that it offers in the state at hand. */
interface Channel {
  readonly cell: number;
  ranks(): number[];
}

const listChannels = ({ part: place }: ReceivingInstances, cells: Cells): Channel[] => {
  if (place.kind === "queues") {
    return place.queues.map(({ length, items }, queue) => ({
      cell: cells.at(length.word, 1 << length.shift)[0],
      ranks: () =>
        readField(CURRENT, length) > 0
          ? [place.encoding.toRank(queue, readField(CURRENT, items[0][0]))]
          : [],
    }));
  }
  const { slots } = createSlots(place, currentStore);
  const [[{ word, shift }]] = place.slots;
  return [
    {
      cell: cells.at(word, 1 << shift)[0],
      ranks: () => Array.from({ length: slots.distinct }, (_, i) => slots.rankAt!(i)),
    },
  ];
};

/** Gives the action's transitions for the values that are known by then, in the order in which the engines take them. */
export const createTransitionSource = (
  action: ModelAction,
  layout: Layout,
  cells: Cells,
  runs: CellEvaluator,
): (() => readonly AnalyzedTransition[]) => {
  const made = new Map<ActionInstance, AnalyzedTransition>();
  const transition = (root: ActionInstance, gates: readonly MessageGate[]): AnalyzedTransition => {
    if (!made.has(root))
      made.set(root, {
        action,
        step: root.step,
        cases: new CaseTree(action.name, cells, runs.forStep(action, root, gates)),
      });
    return made.get(root)!;
  };

  const gateOf = ({ word, bit }: ActionInstance["present"][number]): MessageGate => ({
    cell: cells.at(word, bit)[0],
    isOpen: () => (CURRENT[word] & bit) !== 0,
  });
  const listed = listInstances(action, layout)?.map((root) =>
    transition(root, root.present.map(gateOf)),
  );
  if (listed !== undefined) return () => listed;

  const drawn = createReceivingInstances(action, layout);
  if (drawn === undefined) throw new Unproven(`${action.name} has too many choices of arguments`);
  const channels = listChannels(drawn, cells);
  const messagesIn = ({ cell, ranks }: Channel) => {
    const offered = new Set<number>();
    for (let value = 0; value < cells.all[cell].size; value++) {
      cells.all[cell].write(CURRENT, value);
      for (const rank of ranks()) if (rank >= drawn.first && rank < drawn.end) offered.add(rank);
    }
    return [...offered]
      .sort((a, b) => a - b)
      .map((rank) => ({
        roots: drawn.forMessage(rank),
        gate: { cell, isOpen: () => ranks().includes(rank) },
      }));
  };
  return () => {
    const messages = channels.flatMap(messagesIn);
    return Array.from({ length: drawn.before }, (_, i) => i * drawn.after).flatMap((first) =>
      messages.flatMap(({ roots, gate }) =>
        roots.slice(first, first + drawn.after).map((root) => transition(root, [gate])),
      ),
    );
  };
};
