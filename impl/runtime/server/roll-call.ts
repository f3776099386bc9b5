import type { NodeId } from "../core.ts";

export interface RollCall {
  heard(node: NodeId): void;
  /** When each has been heard once. */
  readonly done: Promise<unknown>;
}

export const createRollCall = (nodes: readonly NodeId[]): RollCall => {
  const waiting = new Map<NodeId, () => void>();
  return {
    heard: (node) => waiting.get(node)?.(),
    done: Promise.all(
      nodes.map((node) => new Promise<void>((resolve) => waiting.set(node, resolve))),
    ),
  };
};
