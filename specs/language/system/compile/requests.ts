// Compiles the requests of a node. Each is an action that may come at any time, or never.
import type { Named, NodeKind, Untyped } from "../definition.ts";
import { type Compilation, describeActor, getSelf, nameAction, pickArguments } from "./layout.ts";
import { compileHandler } from "./run-handler.ts";

export const compileRequests = (compilation: Compilation, kind: NodeKind): Named => {
  const actions: Untyped = {};
  for (const [label, request] of Object.entries(kind.requests)) {
    const remember = (s: Untyped, args: Untyped, reply: Untyped) => {
      if (!compilation.remembered.includes(label)) return;
      const call = { node: getSelf(kind, args), ...pickArguments(args, request.args), ...pickArguments(reply, request.reply) };
      (request.until === undefined ? s.history : s.waiting)[label].add(call);
    };
    actions[nameAction(compilation.system, kind, label)] = {
      role: "request",
      ...describeActor(kind, compilation.types.translateParameters(request.args)),
      ...compileHandler(compilation, kind, label, request, {
        getId: (args) => getSelf(kind, args),
        listInputs: (args) => [pickArguments(args, request.args)],
        after: remember,
      }),
    };
  }
  return actions;
};
