// Compiles the message handlers of a node. The action `onAsk(m)` consumes `m`, and runs the handler on the node `m.to`.
import { hasInstants } from "../../types/instant.ts";
import { OWN_FAIRNESS, type OwnFairness } from "../action-marks.ts";
import type { MessageType, Named, NodeKind, Untyped } from "../definition.ts";
import { buildSkewParams } from "./clock.ts";
import { type Compilation, createPicker } from "./layout.ts";
import { compileHandler } from "./run-handler.ts";

export const compileDeliveries = (compilation: Compilation, kind: NodeKind): Named => {
  const actions: Untyped = {};
  for (const [type, handler] of Object.entries(kind.on)) {
    const pickChosen = createPicker(handler.choose);
    actions[`on${type}`] = {
      by: ({ m }: Untyped) => m.to,
      params: {
        m: compilation.network.any(type),
        ...compilation.types.translateParameters(handler.choose),
        ...buildSkewParams(compilation.system, [handler.effect]),
      },
      ...describeRandomChoices(Object.keys(handler.choose ?? {}), compilation.system.messages[type]),
      ...compileHandler(compilation, kind, type, handler, {
        getId: (args) => args.m.to,
        listInputs: (args) => [args.m, pickChosen(args)],
        before: (s, args) => s.network.consume(args.m),
      }),
    };
  }
  return actions;
};

/**
 * A handler that gets a message again and again draws each of its choices for that message sooner or later. A message with an
 * instant is another one after each tick, so nothing is assumed of its choices.
 */
const describeRandomChoices = (choices: readonly string[], { fields }: MessageType): object => {
  const fairness: OwnFairness = { kind: "strong", each: ["m", ...choices], isRandom: true };
  return choices.length === 0 || hasInstants({ fields }) ? {} : { [OWN_FAIRNESS]: fairness };
};
