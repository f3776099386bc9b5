// What a log's events tell of a spec, made ready for whoever follows it.
import { unobserved } from "../../../specs/language/mapping.ts";
import type { Schema } from "../../model/definition/schema.ts";
import { getVariableSchemas } from "../../model/semantics/conform.ts";
import { getParameterSchema } from "../../model/semantics/step-text.ts";
import type { Json } from "../../result.ts";
import type { LabeledStep } from "../explain.ts";
import type { InternedView, Tracker } from "../tracker.ts";
import { decodeFields } from "./glimpse-of.ts";
import type { LogEntry, LoggedHint } from "./log-event.ts";

type Fields = { readonly [name: string]: Json };

export class EventDecoder {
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

  start({ event, file, line }: LogEntry): InternedView {
    return this.decodeView(event.start, `${file}:${line}: start`);
  }

  step({ event, file, line }: LogEntry): LabeledStep {
    const place = `${file}:${line}`;
    const { does, args, before, after } = event;
    const hint = typeof does === "string" && args !== undefined ? { action: does, args } : does;
    const hints = Array.isArray(hint)
      ? hint.map((one) => this.decodeHint(one, place))
      : this.decodeHint(hint as LoggedHint, place);
    const name = event.event ?? (typeof does === "string" ? does : "event");
    return {
      action: name,
      args: args ?? {},
      observed: this.tracker.internStep(
        this.tracker.parseHints(hints, place),
        this.decodeView(before, `${place}: before`),
        this.decodeView(after, `${place}: after`),
      ),
    };
  }

  private decodeView(given: Fields | undefined, place: string): InternedView {
    return this.tracker.internView(given && decodeFields(this.variables, given, place), place);
  }

  private decodeHint(hint: LoggedHint | undefined, place: string): unknown {
    if (hint === undefined) return unobserved;
    if (typeof hint !== "object" || hint === null) return hint;
    if ("inOrder" in hint && Array.isArray(hint.inOrder))
      return { ...hint, inOrder: hint.inOrder.map((step) => this.decodeHint(step, place)) };
    if (!("action" in hint) || hint.args === undefined) return hint;
    return {
      ...hint,
      args: decodeFields(
        this.parameters.get(hint.action) ?? {},
        hint.args,
        `${place}: ${hint.action}`,
      ),
    };
  }
}
