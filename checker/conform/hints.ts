// What a mapping or a log says that the spec may have done, made ready to be looked for.

import { unobserved } from "../../specs/language/mapping.ts";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { requireSync } from "../../specs/language/synchronous.ts";
import { rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import type { Model, ModelAction } from "../model/definition/model.ts";
import { getParameterSchema } from "../model/definition/model.ts";
import { formatUnknown } from "../model/schema/format.ts";
import type { Untyped } from "../model/schema/schema.ts";
import { NOTHING_OBSERVED, type ObservedValues, parseView } from "./observation.ts";
import { type StatePart, splitIntoParts } from "./state-parts.ts";

/** An action, with as much of its arguments as is known. One of the same is the same object. */
export interface ExpectedAction {
  readonly action: ModelAction;
  readonly args: ObservedValues;
  readonly key: string;
}

/** Any one of the ways: each is some actions in this order, and nothing of them is a stutter. */
export interface HintSet {
  readonly index: number;
  readonly key: string;
  readonly alternatives: readonly (readonly ExpectedAction[])[];
  /** Nothing is known of what was done. */
  readonly isUnobserved: boolean;
}

/** Reads the hints of one spec, and remembers them. */
export class HintParser {
  private readonly model: Model;
  private readonly actions: ReadonlyMap<
    string,
    readonly [action: ModelAction, parameters: StatePart]
  >;
  private readonly expectedByKey = new Map<string, ExpectedAction>();
  private readonly hintsByKey = new Map<string, HintSet>();
  private nextIndex = 0;

  constructor(model: Model) {
    this.model = model;
    this.actions = new Map(
      model.actions.map((action) => [action.name, [action, splitParameters(action)]]),
    );
  }

  /** `place` says in errors whose hints they are. */
  parse(hints: unknown, place: string): HintSet {
    const listed: readonly unknown[] = Array.isArray(hints) ? hints : [hints];
    if (listed.length === 0)
      throw new SpecError(
        `${place} gives an empty list of hints. Use "stutter" for a step in which the spec does nothing.`,
      );
    const anything = listed.includes(unobserved);
    const ways = listed.flatMap((hint) =>
      hint === unobserved ? this.listAllAlternatives() : [this.parseAlternative(hint, place)],
    );
    const key = ways.map((way) => way.map((wanted) => wanted.key).join("+")).join("|");
    const known = this.hintsByKey.get(key);
    if (known) return known;
    const hinted = { index: this.nextIndex++, key, ways, anything };
    this.hintsByKey.set(key, hinted);
    return hinted;
  }

  /** The action with whatever arguments. */
  expectAction(name: string, place: string): ExpectedAction {
    return this.intern(this.findAction(name, place)[0], NOTHING_OBSERVED);
  }

  /** Forgets what it read; what was handed out stays good. */
  forget(): void {
    this.expectedByKey.clear();
    this.hintsByKey.clear();
  }

  private listAllAlternatives(): HintSet["alternatives"] {
    return [[], ...this.model.actions.map((action) => [this.intern(action, NOTHING_OBSERVED)])];
  }

  private parseAlternative(hint: Untyped, place: string): readonly ExpectedAction[] {
    if (hint === "stutter") return [];
    requireSync(hint, place);
    if (typeof hint === "object" && hint !== null && Array.isArray(hint.inOrder)) {
      rejectUnknownMembers(`${place}: a hint`, hint, ["inOrder"]);
      return hint.inOrder.map((step: unknown) => this.parseAction(step, place));
    }
    return [this.parseAction(hint, place)];
  }

  private parseAction(hint: Untyped, place: string): ExpectedAction {
    if (typeof hint === "string") return this.expectAction(hint, place);
    if (typeof hint !== "object" || hint === null || typeof hint.action !== "string") {
      throw new SpecError(
        `${place} gives the hint ${formatUnknown(hint)}. Give an action's name, { action, args }, { inOrder: [...] }, "stutter" or unobserved.`,
      );
    }
    rejectUnknownMembers(`${place}: a hint`, hint, ["action", "args"]);
    const [action, parameters] = this.findAction(hint.action, place);
    if (hint.args === undefined) return this.intern(action, NOTHING_OBSERVED);
    return this.intern(action, parseView(parameters, hint.args, `${place}: ${action.name}`));
  }

  private findAction(name: string, place: string): readonly [ModelAction, StatePart] {
    const found = this.actions.get(name);
    if (found) return found;
    if (this.model.spec.actions[name]?.when === false)
      throw new SpecError(
        `${place} names "${name}", which the constants of ${this.model.target} leave out, by its when. Say "stutter" where the spec is to do nothing, or take an instance that has it.`,
      );
    throw new SpecError(
      `${place} names an unknown action "${name}" of ${this.model.target}; ${suggestion(name, [...this.actions.keys()], "actions")}`,
    );
  }

  private intern(action: ModelAction, args: ObservedValues): ExpectedAction {
    const key = `${action.index}(${args.leaves.length === 0 ? "" : args.key})`;
    const known = this.expectedByKey.get(key);
    if (known) return known;
    const wanted = { action, args, key };
    this.expectedByKey.set(key, wanted);
    return wanted;
  }
}

const splitParameters = ({ parameters }: ModelAction): StatePart =>
  splitIntoParts(
    Object.fromEntries(parameters.map(({ name, source }) => [name, getParameterSchema(source)])),
  );
