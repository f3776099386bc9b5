// Keeps the latest steps of a run, for the trace of a failure that no spec explains.
import type { ClusterAction } from "../cluster.ts";
import type { Protocol } from "../core.ts";
import type { ReplyEffect } from "../host.ts";
import type { TraceStep } from "./simulation.ts";

interface LoggedStep<P extends Protocol> {
  readonly step: number;
  readonly atMs: number;
  readonly action: ClusterAction<P>;
  readonly replies: readonly ReplyEffect<P>[];
}

const MAX_STEPS = 5_000;

export class StepLog<P extends Protocol> {
  readonly #steps: LoggedStep<P>[] = [];

  add(step: LoggedStep<P>): void {
    if (this.#steps.push(step) >= 2 * MAX_STEPS) this.#steps.splice(0, MAX_STEPS);
  }

  describeFrom(firstStep: number): TraceStep[] {
    const steps = this.#steps.filter(({ step }) => step >= firstStep).slice(-MAX_STEPS);
    return steps.map(({ step, atMs, action, replies }) => ({
      step,
      atMs: Math.round(atMs),
      text: [describeAction(action), ...replies.map(describeReply)].join(", and "),
    }));
  }
}

const describeReply = ({ session, result }: ReplyEffect<Protocol>): string =>
  `answers ${session} with ${formatTagged(result)}`;

const formatTagged = ({ type, ...fields }: { readonly type: string }): string =>
  Object.keys(fields).length === 0 ? type : `${type} ${JSON.stringify(fields)}`;

const describeAction = <P extends Protocol>({ action, args }: ClusterAction<P>): string => {
  switch (action) {
    case "request":
      return `${args.node} gets a request from ${args.session}: ${formatTagged(args.command)}`;
    case "deliver":
      return `${args.to} receives from ${args.from}: ${formatTagged(args.message)}`;
    case "lose":
      return `${args.message.type} from ${args.from} does not reach ${args.to}`;
    case "duplicate":
      return `${args.message.type} from ${args.from} to ${args.to} is duplicated`;
    case "timer":
      return `${args.node} handles the timer ${args.timer}`;
    case "choice":
      return `${args.node} chooses ${args.index} for ${args.label}`;
    case "sync":
      return `${args.node} syncs its log up to ${args.lsn}`;
    case "crash":
      return `${args.node} crashes`;
    case "restart":
      return `${args.node} restarts`;
  }
};
