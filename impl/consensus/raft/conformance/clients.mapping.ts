// Works out from the spec's log what the clients of a Raft cluster may be told, and compares every
// answer with that.
import type { Mismatch } from "../../../../specs/language/index.ts";
import {
  compareAsJson,
  type MachineModel,
  ReferenceMachine,
} from "../../../kit/conformance/reference-machine.mapping.ts";
import { clusterCommands } from "../../../kit/log/cluster-commands.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { Tagged } from "../../../kit/schema.ts";
import type { Effect, NodeId } from "../../../runtime/core.ts";
import { isNoAnswer } from "../../../runtime/no-answer.ts";
import type { RaftStep, RaftTypes, RaftView, SpecServer, SpecState } from "./raft-view.mapping.ts";

/** A result on its way to the client. */
interface Answer {
  readonly request: RequestId;
  readonly result: Tagged;
}

/** Follows the requests of one run. */
export class RaftClients {
  /** Executes the longest log that any server of the spec has committed. */
  readonly reference: ReferenceMachine;
  private readonly view: RaftView;
  private readonly model: MachineModel;
  private committed = 0;
  /** The spec's number for each linearizable read. */
  private readonly reads = new Map<string, number>();
  /** The correct results of each request that is not a write. A retry may have another. */
  private readonly allowedResults = new Map<string, object[]>();

  constructor(view: RaftView, model: MachineModel) {
    this.view = view;
    this.model = model;
    this.reference = new ReferenceMachine(model, view.numbers);
  }

  /** Notes a request, and returns whether it begins a linearizable read. */
  recordRequest(request: RequestId & { readonly command: Tagged }): boolean {
    const { command } = request;
    const key = requestKey(request);
    this.view.numbers.recordRequest(request);
    const isRead = this.model.reads.includes(command.type) || command.type === "members";
    if (!isRead || isStale(command) || this.reads.has(key)) return false;
    this.reads.set(key, this.reads.size + 1);
    return true;
  }

  listAnsweredReads(step: RaftStep): number[] {
    return listOwnAnswers(step).flatMap(({ request }) => this.reads.get(requestKey(request)) ?? []);
  }

  /** Executes what the step has committed, and notes the results that it may give. */
  recordStep(spec: SpecState, node: NodeId, step: RaftStep, oldCommitIndex: number): void {
    const { log, commitIndex } = spec.server[this.view.toServer(node)];
    this.committed = Math.max(this.committed, commitIndex);
    this.reference.follow(this.committed, (index) => log[index].value);
    for (const answer of listOwnAnswers(step)) {
      const results = this.listAllowedResults(spec, node, answer, oldCommitIndex);
      const key = requestKey(answer.request);
      if (results)
        this.allowedResults.set(key, [...(this.allowedResults.get(key) ?? []), ...results]);
    }
  }

  /** A write has the result of its first committed entry, so it has none before it is committed. */
  compareAnswer(node: NodeId, { request, result }: Answer): Mismatch[] {
    const field = `answer(${node} -> ${request.session} ${request.seq})`;
    const allowed = this.allowedResults.get(requestKey(request));
    if (allowed === undefined) return this.reference.compareResult(field, request, result);
    const isAllowed = allowed.some((one) => compareAsJson(field, result, one).length === 0);
    return isAllowed ? [] : compareAsJson(field, result, allowed.at(-1));
  }

  /** Returns undefined for a write. */
  private listAllowedResults(
    spec: SpecState,
    node: NodeId,
    { request, result }: Answer,
    oldCommitIndex: number,
  ): object[] | undefined {
    const { view, reference } = this;
    const command = view.numbers.findCommand(request);
    if (command === undefined) return [];
    const server = spec.server[view.toServer(node)];
    if (command.type in clusterCommands) {
      if (result.type === "refused" && command.type !== "members") return [result];
      if (command.type !== "transfer-leadership")
        return this.listMemberships(node, server, oldCommitIndex);
      const leaders = view.toNodes([...spec.sent[server.currentTerm].leaders]);
      return leaders.map((id) => ({ type: "leader", id }));
    }
    if (!this.model.reads.includes(command.type)) return undefined;
    if (isStale(command)) return [reference.read(command, oldCommitIndex)];
    const forms = view.numbers.listCommands(request);
    // One step can commit several times, and answer after any commit of the leader's own term.
    return listIndexes(oldCommitIndex, server.commitIndex)
      .filter((index) => server.log[index - 1].term === server.currentTerm)
      .flatMap((index) => forms.map((form) => reference.read(form, index)));
  }

  /** A leader reports the committed members, or those of a change that is still in progress. */
  private listMemberships(leader: NodeId, { log }: SpecServer, oldCommitIndex: number): object[] {
    return listIndexes(oldCommitIndex, log.length).map((index) => ({
      type: "members",
      leader,
      members: this.view
        .getMembers(log, index)
        .map(({ id, address, votes, learner }) => ({ id, address, votes, learner })),
    }));
  }
}

const isStale = (command: Tagged): boolean => "stale" in command && command.stale === true;

/** Lists the indexes of a log from `first` to `last`. A log has no index 0. */
const listIndexes = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i).filter((index) => index > 0);

/** A node that only passes on the leader's answer has not answered the request itself. */
const listOwnAnswers = (step: RaftStep): Answer[] =>
  step.action === "deliver" && step.args.message.type === "Answer"
    ? []
    : step.effects.map(getAnswer).filter((answer) => answer !== undefined);

/** Returns the answer in a message or a reply. Giving up on a request promises nothing. */
export const getAnswer = (effect: Effect<RaftTypes>): Answer | undefined => {
  const carrier = effect.kind === "send" ? effect.message : effect;
  if (!("result" in carrier) || isNoAnswer(carrier.result)) return undefined;
  return { request: "request" in carrier ? carrier.request : carrier, result: carrier.result };
};
