/**
 * The strong list specification: what users of a replicated list may see, whichever algorithm implements it.
 *
 * 1. A list holds exactly the elements whose insertion the replica has seen and whose deletion it has not.
 * 2. An edit takes effect at the position that the user gave.
 * 3. One order of all elements, deleted ones included, agrees with every list that any replica has shown.
 *
 * Source: Attiya, Burckhardt, Gotsman, Morrison, Yang and Zawirski, "Specification and Complexity of Collaborative Text
 *         Editing", PODC 2016.
 */
import { explain } from "../language/index.ts";

/** A list as a replica showed it, and the numbers of the edits that the replica had seen by then. */
export interface ListView {
  readonly elements: readonly string[];
  readonly seen: readonly number[];
}

/** An edit, with the list that its replica showed right after it. */
export interface ListEdit extends ListView {
  readonly number: number;
  readonly kind: "insert" | "delete";
  /** The position of the edit in a list that had this length before. */
  readonly position: (length: number) => number;
}

/** Returns whether one order of the elements agrees with all the lists. */
const haveCommonOrder = (lists: readonly (readonly string[])[]): boolean => {
  const first = lists.flat().find((element) => lists.every((list) => list.lastIndexOf(element) <= 0));
  if (first === undefined) return lists.every((list) => list.length === 0);
  return haveCommonOrder(lists.map((list) => list.filter((element) => element !== first)));
};

/** Returns the first rule that the execution breaks, in words. The edits are in the order in which they were made. */
const findViolation = (edits: readonly ListEdit[], views: readonly ListView[]): string | undefined => {
  const inserted = new Map<number, string>();
  const deleted = new Map<number, string>();
  const expectedElements = (seen: readonly number[]): string[] =>
    seen.flatMap((edit) => inserted.get(edit) ?? []).filter((element) => !seen.some((edit) => deleted.get(edit) === element));
  const shown = [...edits, ...views];
  const lists = shown.map(({ elements }) => elements);

  for (const { number, kind, position, elements, seen } of edits) {
    const before = expectedElements(seen);
    const index = position(before.length);
    if (kind === "insert") {
      const element = elements[index];
      if (element === undefined || [...inserted.values()].includes(element))
        return `edit ${number} does not insert a new element at position ${index}: the list is [${elements}]`;
      inserted.set(number, element);
    } else if (before.length > 0) {
      const element = before.find((each) => !elements.includes(each));
      if (element === undefined) return `edit ${number} deletes nothing: the list is still [${elements}]`;
      deleted.set(number, element);
      // The user saw the element at this position, so that list must agree with the common order too.
      lists.push(elements.toSpliced(index, 0, element));
    }
  }

  for (const { elements, seen } of shown) {
    const expected = expectedElements(seen);
    if (elements.length !== expected.length || !expected.every((element) => elements.includes(element)))
      return `after edits [${seen}] a replica shows [${elements}], but should show the elements [${expected}]`;
  }

  if (haveCommonOrder(lists)) return undefined;
  return `no order of the elements agrees with all these lists: ${[...new Set(lists.map((list) => `[${list}]`))].join(" ")}`;
};

/** Returns whether the edits, in the order in which they were made, and the replicas' lists meet the specification. */
export const meetsListSpecification = (edits: readonly ListEdit[], views: readonly ListView[]): boolean => {
  const violation = findViolation(edits, views);
  if (violation !== undefined) explain(() => violation);
  return violation === undefined;
};
