// Runs one handler of one node inside an action of the spec.
import { PROCESS_ACTION } from "../../process-metadata.ts";
import { createContext, rejectAsyncHandler } from "../context.ts";
import type { NodeKind, Untyped } from "../definition.ts";
import { readNodeClock } from "./clock.ts";
import { releaseReplies } from "./held-replies.ts";
import { addToBag } from "./history.ts";
import { type Compilation, getNodeState } from "./layout.ts";
import { noteTimerReset } from "./timer-flags.ts";
import { clearTimerStart, updateTimerStarts } from "./timer-starts.ts";

/** Reports and automatic mutants read the text of guards and effects, so a wrapper shows the author's function. */
export const withSourceOf = <F extends object>(written: unknown, wrapper: F): F =>
  Object.assign(wrapper, { toString: () => String(written) });

/** Gives `handle` the node's `me`, and then releases the replies that were waiting for that step. */
export const runHandler = (
  compilation: Compilation,
  s: Untyped,
  kind: NodeKind,
  id: Untyped,
  handle: (me: Untyped) => void,
  args: Untyped = {},
) => {
  const { system, history } = compilation;
  const node = getNodeState(s, kind, id);
  const post = (message: Untyped) => {
    s.network.send(message);
    for (const name of Object.keys(history))
      if (Object.hasOwn(system.messages, name) && message.type === name)
        addToBag(s, name, history[name], s.history[name], message);
  };
  const resetTimer = (name: string, key?: Untyped) => {
    noteTimerReset(compilation, kind, node, name, key);
    if (system.clock !== undefined) clearTimerStart(compilation, kind, node, name, key);
  };
  handle(createContext(system, kind, id, node, { post, resetTimer }, readNodeClock(system, s, args)));
  if (system.clock !== undefined) updateTimerStarts(compilation, s, kind, id);
  releaseReplies(compilation, s, kind, id);
};

/** How the arguments of an action reach a handler. */
export interface HandlerCall {
  readonly getId: (args: Untyped) => Untyped;
  /** Lists what the guard and the effect get after `me`. */
  readonly listInputs: (args: Untyped) => Untyped[];
  /** Conditions that come before the author's guard. */
  readonly conditions?: object;
  /** Whether the guard may read `me.now`. */
  readonly guardHasClock?: boolean;
  readonly before?: (s: Untyped, args: Untyped) => void;
  readonly after?: (s: Untyped, args: Untyped, returned: Untyped) => void;
}

/** Returns the guard and the effect of an action. A mutant compiles them again from other functions. */
export const compileHandler = (
  compilation: Compilation,
  kind: NodeKind,
  label: string,
  handler: Untyped,
  call: HandlerCall,
) => {
  const { getId, listInputs, conditions, guardHasClock, before, after } = call;
  const { system } = compilation;
  const compile = (written: Untyped): Untyped => {
    const { guard, effect } = written;
    const holds = (s: Untyped, args: Untyped) => {
      const id = getId(args);
      const now = guardHasClock ? readNodeClock(system, s, args) : undefined;
      return guard(createContext(system, kind, id, getNodeState(s, kind, id), undefined, now), ...listInputs(args));
    };
    const takeStep = (s: Untyped, args: Untyped) => {
      before?.(s, args);
      const handle = (me: Untyped) => {
        const returned = rejectAsyncHandler(effect(me, ...listInputs(args)));
        after?.(s, args, returned);
      };
      runHandler(compilation, s, kind, getId(args), handle, args);
    };
    return {
      guard: { ...conditions, ...(guard && { guard: withSourceOf(guard, holds) }) },
      effect: withSourceOf(effect, takeStep),
      [PROCESS_ACTION]: { process: kind.name, step: { label, written, compile, keeps: () => true } },
    };
  };
  return compile({ guard: handler.guard, effect: handler.effect });
};
