import type { Model } from "../../../checker/testing/protocol/histories.ts";

/** For protocols that do not promise linearizability: `wrong` and `unsettled` say what must hold of them. */
export const noObject: Model<null> = {
  initial: null,
  apply: (state, command) => ({ state, result: command }),
  open: [],
  partOf: () => "",
  isBeside: () => true,
};
