// Decides whether a state is an earlier one with its counters moved on.
//
//     ballot[p] 1, ballot[q] 2, promised 2, phase "refused"    ->    3, 4, 4, "refused"
//
// Steps that compare these numbers with each other cannot tell the two states apart. So if the same steps do not
// lead on to 5, 6 and 6, then one of them has compared a number with a limit.
import { extendsType, type Schema, type Untyped } from "../../model/schema/schema.ts";
import type { Variables } from "../../model/schema/variables.ts";
import { listLeaves, type StateLeaf } from "../../model/state/leaves.ts";
import type { NumberField } from "../../model/state/numbers.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { getValueKey } from "../../model/state/state-key.ts";

/** One number of the state, or the length of one list. */
interface Counter {
  readonly group: string;
  readonly schema: Schema;
  readonly end: number;
  read(state: PlainState): unknown;
}

/** The values of a counter before and after a lap, and after one more. */
interface Shift extends Counter {
  readonly from: number;
  readonly to: number;
  readonly next: number;
}

/** Two numbers are taken to be unrelated, unless they have the same type, or one may be an index of the other's list. */
const areAlike = (one: Counter, other: Counter): boolean =>
  one.schema === other.schema ||
  ([one, other].some(({ schema }) => schema.kind === "list") && Math.abs(one.end - other.end) <= 1);

const belongsTo = ({ group }: StateLeaf, { name }: NumberField): boolean =>
  [group, group.replace(/\[\]$/, "")].some(
    (own) => name === own || name.startsWith(`${own}.`) || name.startsWith(`${own}[`),
  );

/** Lists the types whose values a set or a map may use up, such as the ids of attempts. */
const listPools = ({ schema, keys }: StateLeaf): Schema[] =>
  schema.kind === "set" ? [schema.of] : schema.kind === "boolean" ? keys.map(([one]) => one) : [];

export class StateShifts {
  readonly #leaves: readonly StateLeaf[];
  readonly #counters: readonly Counter[];

  constructor(variables: Variables, fields: readonly NumberField[]) {
    this.#leaves = listLeaves(variables).filter(({ schema }) => schema.kind !== "network");
    this.#counters = this.#leaves.flatMap((leaf): Counter[] => {
      if (leaf.schema.kind === "list")
        return [
          {
            group: leaf.group,
            schema: leaf.schema,
            end: leaf.schema.atMost,
            read: (state) => (leaf.read(state) as Untyped).length,
          },
        ];
      const field = fields.find(({ name }) => name === leaf.group);
      return field
        ? [{ group: leaf.group, schema: field.schema, end: field.end, read: leaf.read }]
        : [];
    });
  }

  /** Whether the states differ only in these numbers, in ids that they count, and in their networks. */
  differOnlyIn(moved: readonly NumberField[], before: PlainState, after: PlainState): boolean {
    const isMoved = (leaf: StateLeaf) => moved.some((field) => belongsTo(leaf, field));
    const pools = this.#leaves.filter(isMoved).flatMap(listPools);
    return this.#leaves.every((leaf) => {
      const { schema, read } = leaf;
      if (isMoved(leaf) || pools.includes(extendsType(schema) ? schema.of : schema)) return true;
      return getValueKey(schema, read(before)) === getValueKey(schema, read(after));
    });
  }

  /**
   * Whether the numbers stay in the same order if they move that far once more. If not, one may just be catching up
   * with another, as an index does with its log.
   */
  keepsOrder(before: PlainState, after: PlainState): boolean {
    const numbers = this.#counters.flatMap((counter): Shift[] => {
      const [from, to] = [counter.read(before), counter.read(after)];
      if (typeof from !== "number" || typeof to !== "number") return [];
      return [{ ...counter, from, to, next: to + (to - from) }];
    });
    const findHighest = ({ group }: Shift) =>
      Math.max(...numbers.filter((one) => one.group === group).map(({ to }) => to));
    const hasOvertaken = (one: Shift, other: Shift) =>
      one.from < other.from && findHighest(one) > findHighest(other);
    // An index may have its own type, but then it stops exactly at the other number, and no node's index gets past that.
    const meets = (one: Shift, other: Shift) =>
      one.end === other.end &&
      one.from !== other.from &&
      one.to === other.to &&
      !hasOvertaken(one, other) &&
      !hasOvertaken(other, one);
    // Two nodes that have each tried once go on counting independently.
    const arePeers = (one: Shift, other: Shift) =>
      one.group === other.group && one.from === other.from;
    return numbers.every((one) =>
      numbers.every(
        (other) =>
          !(areAlike(one, other) || meets(one, other)) ||
          arePeers(one, other) ||
          Math.sign(one.from - other.from) === Math.sign(one.next - other.next),
      ),
    );
  }
}
