import type { AnyStateMachine } from "../../../impl/kit/state-machine.ts";
import type { Model, Tagged } from "./histories.ts";

/** A state machine used alone: carried by several nodes, it must look the same to clients. */
export const alone = (machine: AnyStateMachine): Model<unknown> => ({
  initial: machine.initial(),
  apply: (state, command) => {
    const copy = structuredClone(state);
    return { result: machine.apply[command.type](copy, command) as Tagged, state: copy };
  },
  open: [],
  partOf: () => "",
  isBeside: ({ type }) => !(type in machine.commands),
});
