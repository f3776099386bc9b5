// Compiles the requests of a node. Each is an action that may come at any time, or never.
import type { Named, NodeKind, Untyped } from "../definition.ts";
import { buildSkewParams } from "./clock.ts";
import { addToBag } from "./history.ts";
import { type Compilation, createPicker, describeActor, getSelf, nameAction } from "./layout.ts";
import { buildReplyCheck } from "./reply-types.ts";
import { compileHandler } from "./run-handler.ts";

export const compileRequests = (compilation: Compilation, kind: NodeKind): Named => {
  const { system, types, history, held } = compilation;
  const actions: Untyped = {};
  for (const [label, request] of Object.entries(kind.requests)) {
    const name = nameAction(system, kind, label);
    const [pickArgs, pickReply] = [createPicker(request.args), createPicker(request.reply)];
    const checkReply = buildReplyCheck(label, request.reply);
    const sendReply = (s: Untyped, args: Untyped, reply: Untyped): void => {
      checkReply(reply);
      const call = { node: getSelf(kind, args), ...pickArgs(args), ...pickReply(reply) };
      if (Object.hasOwn(held, name)) addToBag(s, name, held[name], s.waiting[name], held[name].pickFields(call));
      else if (Object.hasOwn(history, name)) addToBag(s, name, history[name], s.history[name], call);
    };
    actions[name] = {
      role: "request",
      ...describeActor(kind, {
        ...types.translateParameters(request.args),
        ...buildSkewParams(system, [request.guard, request.effect]),
      }),
      ...compileHandler(compilation, kind, label, request, {
        getId: (args) => getSelf(kind, args),
        listInputs: (args) => [pickArgs(args)],
        guardHasClock: true,
        after: sendReply,
      }),
    };
  }
  return actions;
};
