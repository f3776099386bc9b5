import type { GuardCondition, Model, ModelAction } from "../../model/definition/model.ts";
import { formatScalar } from "../../model/schema/format.ts";
import type { ScalarSchema } from "../../model/schema/schema.ts";
import type { RefinementCheck } from "../../model/semantics/refinement-check.ts";
import { isEnumeration, listLeaves, type StateLeaf } from "../../model/state/leaves.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { getValueKey } from "../../model/state/state-key.ts";
import type { SearchCoverage } from "../../search/search.ts";

/** Keeps count of what a search exercises: every guard as it is asked, every state as it is stored. */
export class CoverageTally {
  private readonly conditions: {
    readonly name: string;
    readonly condition: GuardCondition;
    asked: boolean;
    refused: boolean;
  }[];
  private readonly constant: Map<StateLeaf, string | undefined>;
  private readonly unseen = new Map<
    string,
    { readonly schema: ScalarSchema; readonly values: Set<unknown> }
  >();
  private readonly enumerations: readonly StateLeaf[];
  private readonly premises: Map<string, (state: PlainState) => boolean>;

  private readonly mappings: Map<RefinementCheck, string | undefined>;

  constructor({ actions, variables, invariants }: Model, refinements: readonly RefinementCheck[]) {
    this.mappings = new Map(refinements.map((refinement) => [refinement, undefined]));
    this.conditions = actions.flatMap((action) =>
      action.conditions.map((condition) => ({
        name: formatConditionName(action, condition),
        condition,
        asked: false,
        refused: false,
      })),
    );
    const leaves = listLeaves(variables);
    this.constant = new Map(leaves.map((leaf) => [leaf, undefined]));
    this.enumerations = leaves.filter(({ schema }) => isEnumeration(schema));
    for (const { group, schema } of this.enumerations as readonly (StateLeaf & {
      readonly schema: ScalarSchema;
    })[]) {
      if (!this.unseen.has(group))
        this.unseen.set(group, { schema, values: new Set(schema.values) });
    }
    this.premises = new Map(
      invariants.flatMap(({ name, premise }) => (premise ? [[name, premise] as const] : [])),
    );
  }

  /** The conditions of a guard are asked in turn, up to the first that refuses. */
  recordGuard({ conditions }: ModelAction, refusal: GuardCondition | undefined): void {
    for (const condition of conditions) {
      const tally = this.conditions.find((known) => known.condition === condition);
      if (tally) {
        tally.asked = true;
        tally.refused ||= condition === refusal;
      }
      if (condition === refusal) return;
    }
  }

  recordState(state: PlainState): void {
    for (const [leaf, first] of this.constant) {
      const key = getValueKey(leaf.schema, leaf.read(state));
      if (first === undefined) this.constant.set(leaf, key);
      else if (first !== key) this.constant.delete(leaf);
    }
    for (const [refinement, first] of this.mappings) {
      const key = refinement.getAbstractKey(state);
      if (first === undefined) this.mappings.set(refinement, key);
      else if (first !== key) this.mappings.delete(refinement);
    }
    for (const { group, read } of this.enumerations)
      this.unseen.get(group)?.values.delete(read(state));
    for (const [name, premise] of this.premises) if (premise(state)) this.premises.delete(name);
  }

  coverage(): SearchCoverage {
    return {
      guardsAlwaysTrue: this.conditions
        .filter(({ asked, refused }) => asked && !refused)
        .map(({ name }) => name),
      variablesNeverChanged: [...this.constant.keys()].map(({ path }) => path),
      valuesNeverSeen: [...this.unseen].flatMap(([group, { schema, values }]) =>
        [...values].map((value) => `${group}: ${formatScalar(schema, value)}`),
      ),
      mappingsNeverChanged: [...this.mappings.keys()].map(({ name }) => name),
      premisesNeverHeld: [...this.premises.keys()],
    };
  }
}

const formatConditionName = ({ name }: ModelAction, condition: GuardCondition): string =>
  condition.name === undefined ? name : `${name}.${condition.name}`;
