// The input of a `MessageFollower`: what one node of the code did in one step.
import type { ObservedValues } from "../observation.ts";
import type { SpecMessage } from "./spec-messages.ts";

export interface NodeStep {
  readonly node: string;
  /** What started the step. A `continuation` is a start of the node, or a sync of its disk. */
  readonly cause: "message" | "request" | "timer" | "crash" | "continuation";
  /** There are several if the code batches what the spec sends singly. */
  readonly received: readonly SpecMessage[];
  /** Messages that the spec may handle in this step, but need not. */
  readonly offered?: readonly SpecMessage[];
  readonly sent: readonly SpecMessage[];
  /** The view after the step. Every view of a run shows the same fields. */
  readonly shown: ObservedValues;
  /** If the step stored several records or sent several replies: the views in between. */
  readonly listWaypoints?: () => readonly ObservedValues[];
  /** Whether the node's state has changed, even if the view does not show it. */
  readonly hasChanged: boolean;
  /** A client's command. Its values are likely arguments of the spec's actions. */
  readonly command?: unknown;
  /** Says what started the step, as in `b receives Ask(a -> b)`. */
  readonly describe: () => string;
}

/** Whether the node has shown no reaction at all, as when it drops a message. */
export const isIdle = ({ hasChanged, sent }: NodeStep): boolean => !hasChanged && sent.length === 0;
