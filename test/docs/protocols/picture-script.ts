// Parses the script of a picture. README.md in this folder describes its syntax.

export interface ScriptArrow {
  readonly from: string;
  readonly to: string;
  readonly label: string;
}

export interface ScriptStep {
  /** The line as it was written, for error messages. */
  readonly text: string;
  readonly action: string;
  /** What selects among the action's enabled steps: `name=value`, or a value alone. */
  readonly selectors: readonly string[];
  readonly actor: string | undefined;
  readonly note: string | undefined;
  /** Whether `!` marks this as the step at which a broken run goes wrong. */
  readonly isFaulty: boolean;
  /** Whether `...` stands before the step, which leaves it to a search to get there. */
  readonly isAfterGap: boolean;
  /** Whether the loop of an infinite run starts with this step. */
  readonly startsLoop: boolean;
  /** If set, these replace the arrows that are inferred for the step. */
  arrows?: ScriptArrow[];
}

export interface Script {
  readonly title: string | undefined;
  readonly outcome: string | undefined;
  readonly lanes: readonly { readonly name: string; readonly heading: string }[] | undefined;
  /** What selects among the initial states. */
  readonly start: readonly string[];
  /** The note on the initial state. */
  readonly initially: string | undefined;
  readonly infersArrows: boolean;
  readonly steps: readonly ScriptStep[];
  readonly endsWithGap: boolean;
  /** Whether the run stays in its last state forever. */
  readonly stutters: boolean;
}

const SETTING = /^(title|outcome|lanes|start|initially|arrows): *(.*)$/;
const ARROW = /^([^#]+?) -> ([^:]+): +(.+)$/;

const splitWords = (text: string): string[] => text.split(/\s+/).filter(Boolean);

const parseLane = (text: string) => {
  const [name, heading = name] = text.trim().split(/ as (.*)/);
  return { name, heading };
};

const parseStep = (text: string) => {
  const [call, note] = text.split(/\s+# *(.*)/);
  const [action, ...words] = splitWords(call.replace(/^!/, ""));
  const selectors = words.filter((word) => !word.startsWith("@"));
  const actor = words.find((word) => word.startsWith("@"))?.slice(1);
  return { text, action, selectors, actor, note, isFaulty: call.startsWith("!") };
};

const parseArrows = (line: string): ScriptArrow[] => {
  const [, from, receivers, label] = ARROW.exec(line) ?? [];
  const names = receivers?.split(/, */);
  if (names === undefined || names.includes(from))
    throw new Error(`"${line}" is not an arrow between two lanes. Write FROM -> TO: LABEL.`);
  return names.map((to) => ({ from, to, label }));
};

export const parseScript = (text: string): Script => {
  const settings: Record<string, string | undefined> = {};
  const steps: ScriptStep[] = [];
  let [isAfterGap, startsLoop] = [false, false];
  for (const line of text.split("\n").map((one) => one.trim())) {
    const [, name, value] = SETTING.exec(line) ?? [];
    if (name !== undefined) {
      settings[name] = value;
    } else if (line === "...") {
      isAfterGap = true;
    } else if (line === "forever:") {
      startsLoop = true;
    } else if (line === "no arrows" || /^[^#]+ -> /.test(line)) {
      const step = steps.at(-1);
      if (step === undefined) throw new Error(`"${line}" must follow the step that it belongs to.`);
      step.arrows = [...(step.arrows ?? []), ...(line === "no arrows" ? [] : parseArrows(line))];
    } else if (line !== "") {
      steps.push({ ...parseStep(line), isAfterGap, startsLoop });
      isAfterGap = startsLoop = false;
    }
  }
  const { title, outcome, lanes, start = "", initially, arrows } = settings;
  if (arrows !== undefined && arrows !== "declared")
    throw new Error(`"arrows: ${arrows}" is unknown. Write "arrows: declared", or leave it out.`);
  return {
    title,
    outcome,
    lanes: lanes?.split(",").map(parseLane),
    start: splitWords(start),
    initially,
    infersArrows: arrows === undefined,
    steps,
    endsWithGap: isAfterGap,
    stutters: startsLoop,
  };
};
