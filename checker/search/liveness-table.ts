import type { Obligation } from "../../specs/language/property.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { callSpec } from "../model/call-spec.ts";
import type { LivenessProperty } from "../model/definition/model.ts";
import { formatUnknown } from "../model/schema/format.ts";

export const LIVENESS_KINDS = [
  "eventually",
  "leadsTo",
  "infinitelyOften",
  "eventuallyAlways",
] as const;

/** What a property says of each state. */
export interface LivenessTable {
  readonly kind: (typeof LIVENESS_KINDS)[number];
  readonly raised: Uint8Array;
  readonly met: Uint8Array;
  /** Steps that keep the promise if they are taken again and again. Only for `infinitelyOften` and `eventuallyAlways`. */
  readonly isMetByStep?: (from: number, to: number) => boolean;
}

/** Writes down what each state says of each liveness property. */
export class LivenessRecorder {
  readonly tables: readonly { -readonly [K in keyof LivenessTable]: LivenessTable[K] }[];
  readonly #liveness: readonly LivenessProperty[];

  constructor(liveness: readonly LivenessProperty[], states: number) {
    this.#liveness = liveness;
    this.tables = liveness.map(() => ({
      kind: "eventually",
      raised: new Uint8Array(states),
      met: new Uint8Array(states),
    }));
  }

  /** States come in their order. */
  record(index: number, state: unknown): void {
    this.#liveness.forEach(({ name, of }, i) => {
      const promised = this.tables[i];
      const asked = index === 0 ? undefined : promised.kind;
      const { kind, raised, met } = callSpec(
        () => `liveness property ${name}`,
        "predicate",
        () => validateObligation(of(state), asked),
        [state],
      );
      promised.kind = kind;
      promised.raised[index] = Number(raised);
      promised.met[index] = Number(met);
    });
  }
}

/** A promise is about whole runs, so that it cannot be one in some states and another in others. */
const validateObligation = (
  said: Obligation,
  asked: LivenessTable["kind"] | undefined,
): Obligation => {
  if (!LIVENESS_KINDS.includes(said?.kind))
    throw new SpecError(
      `it returned ${formatUnknown(said)}. Liveness is promised by eventually(p), leadsTo(p, q), infinitelyOften(p) or eventuallyAlways(p).`,
    );
  if (asked !== undefined && said.kind !== asked)
    throw new SpecError(
      `it is ${asked} in some states and ${said.kind} in others. A promise is about whole runs: give each of the two a name of its own.`,
    );
  return said;
};
