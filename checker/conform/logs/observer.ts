// What a log's events tell of a spec, made ready for whoever follows it.
import { unobserved } from "../../../specs/language/mapping.ts";
import type { Schema } from "../../model/definition/schema.ts";
import { getVariableSchemas } from "../../model/semantics/conform.ts";
import { getParameterSchema } from "../../model/semantics/step-text.ts";
import type { Json } from "../../result.ts";
import type { SeenStep } from "../explain.ts";
import type { Look, Tracker } from "../tracker.ts";
import { fieldsFrom } from "./glimpse-of.ts";
import type { Logged, LoggedHint } from "./log-event.ts";

type Fields = { readonly [name: string]: Json };

export class Observer {
  private readonly tracker: Tracker;
  private readonly variables: Readonly<Record<string, Schema>>;
  private readonly parameters: ReadonlyMap<string, Readonly<Record<string, Schema>>>;

  constructor(tracker: Tracker) {
    this.tracker = tracker;
    this.variables = getVariableSchemas(tracker.model.variables);
    this.parameters = new Map(
      tracker.model.actions.map(({ name, parameters }) => [
        name,
        Object.fromEntries(
          parameters.map((parameter) => [parameter.name, getParameterSchema(parameter.source)]),
        ),
      ]),
    );
  }

  start({ event, file, line }: Logged): Look {
    return this.look(event.start, `${file}:${line}: start`);
  }

  step({ event, file, line }: Logged): SeenStep {
    const place = `${file}:${line}`;
    const { does, args, before, after } = event;
    const hint = typeof does === "string" && args !== undefined ? { action: does, args } : does;
    const hints = Array.isArray(hint)
      ? hint.map((one) => this.hint(one, place))
      : this.hint(hint as LoggedHint, place);
    const name = event.event ?? (typeof does === "string" ? does : "event");
    return {
      action: name,
      args: args ?? {},
      seen: this.tracker.observation(
        this.tracker.hinted(hints, place),
        this.look(before, `${place}: before`),
        this.look(after, `${place}: after`),
      ),
    };
  }

  private look(given: Fields | undefined, place: string): Look {
    return this.tracker.seen(given && fieldsFrom(this.variables, given, place), place);
  }

  private hint(hint: LoggedHint | undefined, place: string): unknown {
    if (hint === undefined) return unobserved;
    if (typeof hint !== "object" || hint === null) return hint;
    if ("inOrder" in hint && Array.isArray(hint.inOrder))
      return { ...hint, inOrder: hint.inOrder.map((step) => this.hint(step, place)) };
    if (!("action" in hint) || hint.args === undefined) return hint;
    return {
      ...hint,
      args: fieldsFrom(
        this.parameters.get(hint.action) ?? {},
        hint.args,
        `${place}: ${hint.action}`,
      ),
    };
  }
}
