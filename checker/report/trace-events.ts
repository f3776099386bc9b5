// What a saved run does not say of its steps, found by taking each again: who acted, and which messages a step sent, received or lost.
import type { Arguments, Model, ModelAction } from "../model/definition/model.ts";
import type { NetworkSchema } from "../model/schema/schema.ts";
import { argumentsFromJson, stateFromJson, stateToJson } from "../model/semantics/json.ts";
import { applyAction, enabled } from "../model/semantics/step.ts";
import type { Json, Trace, TraceStep } from "../result.ts";
import { getValueAtPath, isSameJson, type Process, subtractValues } from "./state-shape.ts";

/** A message from its sending to whatever became of it. */
export interface TracedMessage {
  readonly value: Json;
  /** The variable that holds it. */
  readonly in: string;
  /** The step that sent it, 0 where it was there from the start. */
  readonly sent: number;
  readonly from?: string;
  readonly to?: string;
  /** Each step that received it, and who did: several, where a network keeps what was sent. */
  readonly received: { readonly step: number; readonly by?: string }[];
  lost?: number;
  /** The network keeps it for good, so that not to be received is no loss. */
  readonly kept?: true;
}

export interface StepEvent {
  /** The process that acts; absent where none does. */
  readonly by?: string;
  /** Others whose state the same step changed. */
  readonly also?: readonly string[];
  readonly environment?: true;
  readonly fault?: string;
}

type State = TraceStep["state"];
type Network = { readonly name: string; readonly schema: NetworkSchema };
const getMessages = (state: State, { name }: Network): readonly Json[] =>
  state[name] as readonly Json[];

export class TraceEvents {
  readonly steps: StepEvent[] = [{}];
  readonly messages: TracedMessage[] = [];
  #flying: TracedMessage[] = [];
  readonly #down = new Set<string>();
  /** By action: who acted where the state told it, for steps that change nothing. */
  readonly #usual = new Map<string, string>();
  readonly #model: Model;
  readonly #processes: readonly Process[];
  readonly #networks: readonly Network[];

  constructor(model: Model, processes: readonly Process[], { steps }: Trace) {
    this.#model = model;
    this.#processes = processes;
    this.#networks = model.variables.filter(
      (variable): variable is Network => variable.schema.kind === "network",
    );
    for (const network of this.#networks)
      for (const value of getMessages(steps[0].state, network))
        this.#send(network, value, 0, undefined);
    for (let i = 1; i < steps.length; i++) this.#tell(i, steps[i - 1].state, steps[i]);
  }

  #tell(at: number, before: State, step: TraceStep): void {
    const action = this.#model.actions.find(({ name }) => name === step.action);
    if (action === undefined) return void this.steps.push({});
    const args = argumentsFromJson(action, step.args);
    const { fault: declared } = this.#model.spec.actions[step.action] as {
      readonly fault?: string;
    };
    const changed = this.#processes.filter(
      ({ at: path }) => !isSameJson(getValueAtPath(before, path), getValueAtPath(step.state, path)),
    );
    const names = changed.map(({ name }) => name);
    const isLoss =
      declared === "loses" ||
      (action.environment && names.length === 0 && this.#onlyLost(before, step.state));
    const fault = isLoss ? "loses" : declared;
    const by =
      isLoss || fault === "duplicates" ? undefined : this.#actor(action, args, step.args, names);
    this.steps.push(this.#happened(by, names, action, fault));
    for (const network of this.#networks) {
      const gone = subtractValues(getMessages(before, network), getMessages(step.state, network));
      const read = fault === undefined ? this.#read(network, action, before, step) : [];
      this.#end([...read, ...subtractValues(gone, read)], gone, network, at, isLoss, by);
      for (const value of subtractValues(
        getMessages(step.state, network),
        getMessages(before, network),
      ))
        this.#send(network, value, at, by);
    }
  }

  #happened(
    by: string | undefined,
    changed: readonly string[],
    action: ModelAction,
    fault: string | undefined,
  ): StepEvent {
    const recovers = by !== undefined && this.#down.has(by) && changed.includes(by);
    if (fault === "crashes" && by !== undefined) this.#down.add(by);
    else if (recovers) this.#down.delete(by);
    const also = changed.filter((other) => other !== by);
    const what = fault ?? (recovers ? "recovers" : undefined);
    return {
      ...(by !== undefined && { by }),
      ...(also.length > 0 && { also }),
      ...(action.environment && { environment: true as const }),
      ...(what !== undefined && { fault: what }),
    };
  }

  #onlyLost(before: State, after: State): boolean {
    return this.#networks.some((network) => {
      const [was, is] = [getMessages(before, network), getMessages(after, network)];
      return subtractValues(was, is).length > 0 && subtractValues(is, was).length === 0;
    });
  }

  /** Who the spec says acts; else whom a message is for, whose state alone changed, or who is named. */
  #actor(
    action: ModelAction,
    args: Arguments,
    json: TraceStep["args"],
    changed: readonly string[],
  ): string | undefined {
    const isProcess = (value: unknown): value is string =>
      this.#processes.some(({ name }) => name === value);
    const named = Object.values(json).filter(isProcess);
    const addressed = Object.values(json).map((arg) => (arg as { readonly to?: Json } | null)?.to);
    const alone = changed.length === 1 ? changed[0] : undefined;
    if (alone !== undefined && !named.includes(alone)) this.#usual.set(action.name, alone);
    const told = changed.length === 0 ? this.#usual.get(action.name) : alone;
    return [this.#declared(action, args, json), ...addressed, told, ...named].find(isProcess);
  }

  /** `by` gives a value, and the JSON has names: that of the argument, or of its field, which is this very value. */
  #declared({ by }: ModelAction, args: Arguments, json: TraceStep["args"]): Json | undefined {
    if (typeof by === "string") return json[by];
    const acting = by?.(args);
    if (acting === undefined) return undefined;
    for (const [name, value] of Object.entries(args)) {
      if (value === acting) return json[name];
      const field = Object.entries(value ?? {}).find(([, part]) => part === acting)?.[0];
      if (field !== undefined) return (json[name] as { readonly [field: string]: Json })[field];
    }
    return undefined;
  }

  /** What the step received: without these messages it could not be taken, or would do something else. */
  #read(
    { name, schema }: Network,
    action: ModelAction,
    before: State,
    step: TraceStep,
  ): readonly Json[] {
    const drawn = action.parameters.flatMap(({ name: parameter, source }) =>
      source.kind === "drawn" && source.variable === name ? [step.args[parameter]] : [],
    );
    if (schema.discipline !== "sent") return drawn;
    let kept = before[name] as readonly Json[];
    if (!this.#does(name, kept, action, before, step)) return drawn;
    // Of several that would do, those that were sent first.
    for (const { value } of this.#flying.filter((one) => one.in === name).reverse()) {
      const fewer = subtractValues(kept, [value]);
      if (
        !drawn.some((one) => isSameJson(one, value)) &&
        this.#does(name, fewer, action, before, step)
      )
        kept = fewer;
    }
    return [...drawn, ...subtractValues(kept, drawn)];
  }

  /** Whether the step could be taken with these messages alone, and would do the same. */
  #does(
    network: string,
    messages: readonly Json[],
    action: ModelAction,
    before: State,
    step: TraceStep,
  ): boolean {
    const { variables } = this.#model;
    try {
      const state = stateFromJson(variables, { ...before, [network]: messages });
      const args = argumentsFromJson(action, step.args);
      if (!enabled(this.#model, action, state, args)) return false;
      const after = stateToJson(variables, applyAction(this.#model, action, state, args));
      const sent = subtractValues(after[network] as readonly Json[], messages);
      const rest = (all: State) => ({ ...all, [network]: null });
      return (
        isSameJson(rest(after), rest(step.state)) &&
        isSameJson(
          sent,
          subtractValues(
            step.state[network] as readonly Json[],
            before[network] as readonly Json[],
          ),
        )
      );
    } catch {
      return false;
    }
  }

  #end(
    values: readonly Json[],
    gone: readonly Json[],
    { name }: Network,
    step: number,
    isLoss: boolean,
    by?: string,
  ): void {
    for (const value of values) {
      const one = this.#flying.find(
        (message) => message.in === name && isSameJson(message.value, value),
      );
      if (one === undefined) continue;
      if (isLoss) one.lost = step;
      else one.received.push({ step, ...(by !== undefined && { by }) });
      if (gone.some((each) => isSameJson(each, value)))
        this.#flying = this.#flying.filter((other) => other !== one);
    }
  }

  #send({ name, schema }: Network, value: Json, step: number, by: string | undefined): void {
    const { from, to } = value as { readonly from?: Json; readonly to?: Json };
    const isAddressed = schema.discipline !== "sent";
    const sender = isAddressed && typeof from === "string" ? from : by;
    const message: TracedMessage = {
      ...{ value, in: name, sent: step, received: [] },
      ...(sender !== undefined && { from: sender }),
      ...(isAddressed && typeof to === "string" && { to }),
      ...(!isAddressed && { kept: true as const }),
    };
    this.#flying.push(message);
    this.messages.push(message);
  }
}
