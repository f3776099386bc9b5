// An interval tree of key spans: a treap ordered by start, in which each node knows the latest end
// below it. A search takes logarithmic time for each span that it finds.
import type { Span } from "./lock-manager.ts";

/** A span with a unique number, which orders spans that have the same start. */
export interface NumberedSpan extends Span {
  readonly id: number;
}

interface TreeNode<T> {
  readonly span: T;
  readonly priority: number;
  /** The latest end in this subtree, or null if a span has no end. */
  maxUntil: string | null;
  left: Subtree<T>;
  right: Subtree<T>;
}
type Subtree<T> = TreeNode<T> | undefined;

/** Scrambles an id, which balances the tree like a random number but is deterministic. */
const toPriority = (id: number): number => {
  const mixed = Math.imul(id ^ (id >>> 16), 0x85ebca6b);
  const remixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (remixed ^ (remixed >>> 16)) >> 1;
};

const isBefore = (a: NumberedSpan, b: NumberedSpan): boolean =>
  a.from === b.from ? a.id < b.id : a.from < b.from;

const laterEnd = <T>(end: string | null, node: Subtree<T>): string | null => {
  if (node === undefined || end === null) return end;
  return node.maxUntil === null || node.maxUntil > end ? node.maxUntil : end;
};

const refresh = <T extends Span>(node: TreeNode<T>): TreeNode<T> => {
  node.maxUntil = laterEnd(laterEnd(node.span.until, node.left), node.right);
  return node;
};

const insert = <T extends NumberedSpan>(node: Subtree<T>, added: TreeNode<T>): TreeNode<T> => {
  if (node === undefined) return added;
  const goesLeft = isBefore(added.span, node.span);
  const child = insert(goesLeft ? node.left : node.right, added);
  if (child.priority <= node.priority) {
    if (goesLeft) node.left = child;
    else node.right = child;
    return refresh(node);
  }
  // Rotate the child above this node.
  if (goesLeft) {
    node.left = child.right;
    child.right = refresh(node);
  } else {
    node.right = child.left;
    child.left = refresh(node);
  }
  return refresh(child);
};

const join = <T extends Span>(left: Subtree<T>, right: Subtree<T>): Subtree<T> => {
  if (left === undefined || right === undefined) return left ?? right;
  if (left.priority > right.priority) {
    left.right = join(left.right, right);
    return refresh(left);
  }
  right.left = join(left, right.left);
  return refresh(right);
};

const remove = <T extends NumberedSpan>(node: Subtree<T>, span: T): Subtree<T> => {
  if (node === undefined) return undefined;
  if (node.span === span) return join(node.left, node.right);
  if (isBefore(span, node.span)) node.left = remove(node.left, span);
  else node.right = remove(node.right, span);
  return refresh(node);
};

interface Query<T> {
  readonly startsEarlyEnough: (from: string) => boolean;
  readonly endsLateEnough: (until: string | null) => boolean;
  readonly test: (span: T) => boolean;
}

const search = <T extends Span>(node: Subtree<T>, query: Query<T>): boolean => {
  if (node === undefined || !query.endsLateEnough(node.maxUntil)) return false;
  if (search(node.left, query)) return true;
  if (!query.startsEarlyEnough(node.span.from)) return false;
  if (query.endsLateEnough(node.span.until) && query.test(node.span)) return true;
  return search(node.right, query);
};

export class SpanTree<T extends NumberedSpan> {
  #root: Subtree<T>;

  add(span: T): void {
    const priority = toPriority(span.id);
    const node = { span, priority, maxUntil: span.until, left: undefined, right: undefined };
    this.#root = insert(this.#root, node);
  }

  delete(span: T): void {
    this.#root = remove(this.#root, span);
  }

  /** Whether a span that overlaps the given one passes the test. */
  someOverlapping({ from, until }: Span, test: (span: T) => boolean): boolean {
    return search(this.#root, {
      startsEarlyEnough: (start) => until === null || start < until,
      endsLateEnough: (end) => end === null || from < end,
      test,
    });
  }

  /** Whether a span that contains all of the given one passes the test. */
  someCovering({ from, until }: Span, test: (span: T) => boolean): boolean {
    return search(this.#root, {
      startsEarlyEnough: (start) => start <= from,
      endsLateEnough: (end) => end === null || (until !== null && until <= end),
      test,
    });
  }

  listOverlapping(span: Span): T[] {
    const found: T[] = [];
    this.someOverlapping(span, (other) => {
      found.push(other);
      return false;
    });
    return found;
  }
}
