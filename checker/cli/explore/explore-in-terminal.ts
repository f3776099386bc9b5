// The same walk where there is no browser: a numbered list of what is possible, and a line that says what to do.
import { createInterface } from "node:readline";
import { buildModel } from "../../model/definition/build-model.ts";
import { formatState, formatStateChanges } from "../../report/state-text.ts";
import { formatAction } from "../../report/value-text.ts";
import { followRoute, type Route } from "../../trace/route.ts";
import { Walker } from "../../trace/walker.ts";
import type { AnyInstance } from "../targets/module-exports.ts";

interface Terminal {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
}

const HELP =
  "number: take that step; b: back; r: what is not possible, and why; s: whole state; q: quit";

export const exploreInTerminal = async (
  instance: AnyInstance,
  route: Route,
  { input, output }: Terminal,
): Promise<number> => {
  const walker = new Walker(buildModel(instance, undefined, false), route.from);
  followRoute(walker, route.run);
  const say = (...lines: readonly string[]) => output.write(`${lines.join("\n")}\n`);
  const lines = createInterface({ input, terminal: false });
  const ask = () => output.write("> ");
  say(instance.target, HELP, "", ...formatPosition(walker, instance));
  ask();
  for await (const line of lines) {
    const word = line.trim();
    if (word === "q") break;
    say(...handleInput(walker, instance, word));
    ask();
  }
  lines.close();
  output.write("\n");
  return 0;
};

const handleInput = (walker: Walker, instance: AnyInstance, word: string): readonly string[] => {
  const { possible } = walker.choices();
  if (word === "s") return formatState(walker.trace().steps.at(-1)!.state, instance.spec.state);
  if (word === "r") return formatDisabledSteps(walker);
  if (word === "b") {
    if (walker.path.length === 0) return ["This is the beginning."];
    return formatPosition(walker.back(), instance);
  }
  const choice = /^\d+$/.test(word) ? possible[Number(word) - 1] : undefined;
  if (choice === undefined)
    return [
      possible.length === 0
        ? `Nothing is possible here. ${HELP}`
        : `Expected 1 to ${possible.length}, or a letter. ${HELP}`,
    ];
  return formatPosition(walker.choose(choice), instance);
};

/** The last step with what it changed, what it broke, and what is possible now. */
const formatPosition = (walker: Walker, { spec }: AnyInstance): readonly string[] => {
  const trace = walker.trace();
  const violated = walker.violated();
  const [before, last] = trace.steps.slice(-2);
  return [
    ...(last === undefined
      ? ["initially", ...formatState(before.state, spec.state).map((text) => `  ${text}`)]
      : [
          `after ${trace.steps.length - 1} ${formatAction(last.action, last.args)}`,
          ...formatStateChanges(before.state, last.state, spec.state).map((text) => `  ${text}`),
        ]),
    ...(violated.length > 0 ? [`broken: ${violated.join(", ")}`] : []),
    ...(trace.kind === "deadlock" ? ["deadlock: the protocol can do nothing more"] : []),
    ...walker
      .enabled()
      .map(({ action, args }, i) => `${String(i + 1).padStart(3)}  ${formatAction(action, args)}`),
  ];
};

const formatDisabledSteps = (walker: Walker): readonly string[] =>
  walker.refused().map(({ action, args, reason, condition, text }) => {
    // A condition's name says enough.
    const guard =
      condition === undefined && text !== undefined ? `: ${text.replace(/\s+/g, " ")}` : "";
    return `  ${args === undefined ? action : formatAction(action, args)}: ${reason}${guard}`;
  });
