// Compares a node with specs/consensus/primary-backup/primary-backup-on-disk.ts after each of its steps: its disk,
// its memory, its replica of the view server, and the messages and replies that leave it.
import type { Id, IncrementalMapping, Mismatch, Read } from "../../../../specs/language/index.ts";
import { listOutgoing } from "../../../kit/conformance/durable-actions.mapping.ts";
import {
  compareAsJson,
  type ReferenceMachine,
} from "../../../kit/conformance/reference-machine.mapping.ts";
import { isStreamed, unwrapTransfer } from "../../../kit/conformance/snapshot-transfer.mapping.ts";
import { getActingNode, listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import { getViewServerState, type ServerState } from "../schema.ts";
import type { View, ViewServerState } from "../view-server.ts";
import type { Spec, Types } from "./actions.mapping.ts";
import { AnswerComparison } from "./answers.mapping.ts";

type State = Read<Spec["state"]>;
type Mapping = IncrementalMapping<Spec, Cluster<Types>, ClusterEvent<Types>>;

/** A backup that has the state must say so again, or one lost HasState would stall the view. */
const compareNewViewReply = (state: ServerState, event: ClusterEvent<Types>): Mismatch[] => {
  if (event.action !== "deliver") return [];
  const { from, message } = event.args;
  if (message.type !== "NewView" || message.number !== state.view.number) return [];
  const isSent = event.effects.some(
    (effect) => effect.kind === "send" && effect.to === from && effect.message.type === "HasState",
  );
  return listMismatches(`HasState ${state.self} -> ${from}`, { isSent: [isSent, true] });
};

/** Creates the `compare` of the mapping for one run. `readDisk` replays a node's durable log. */
export const createComparison = (
  names: Translator<Id<"server">>,
  readDisk: (cluster: Cluster<Types>, node: NodeId) => ServerState,
): Mapping["compare"] => {
  const copies = new Map<NodeId, { reference: ReferenceMachine; view: number }>();
  const answers = new AnswerComparison(() => names.createReference());
  /** Executes the log of the view whose state was sent last. */
  const transferred = names.createReference();

  const toNode = (id: Id<"server"> | null) =>
    names.nodes.find((node) => names.idOf(node) === id) ?? null;

  /** Executes a server's log in the spec. A new view may have replaced any part of it. */
  const followLog = (s: State, node: NodeId): ReferenceMachine => {
    const { view, log } = s.server[names.idOf(node)];
    const copy = copies.get(node) ?? { reference: names.createReference(), view };
    const { reference } = copy;
    if (copy.view === view) reference.follow(log.length, (i) => log[i]);
    else reference.replace(log);
    copies.set(node, { reference, view });
    return reference;
  };

  const compareView = (owner: string, s: State, { number, primary, backup }: View): Mismatch[] =>
    listMismatches(owner, {
      primary: [primary, number === 0 ? null : toNode(s.view[number].primary)],
      backup: [backup, number === 0 ? null : toNode(s.view[number].backup)],
    });

  function* compareDurable(owner: string, s: State, state: ServerState, copy: ReferenceMachine) {
    const { view, log } = s.server[names.idOf(state.self)];
    yield* listMismatches(owner, {
      view: [state.view.number, view],
      done: [state.done, log.length],
    });
    yield* compareView(`${owner}.view`, s, state.view);
    yield* copy.compareReplica(owner, state, log.length);
  }

  /** A replica may lag behind the view server, but must not be ahead of it or differ from it. */
  function* compareViewServer(owner: string, s: State, replica: ViewServerState) {
    const { view, isAcknowledged, holders } = replica;
    if (view.number === 0) return;
    yield* compareView(`${owner}.view`, s, view);
    const isAcknowledgedInSpec = s.view[view.number].isAcknowledged;
    if (isAcknowledged)
      yield* listMismatches(owner, { isAcknowledged: [true, isAcknowledgedInSpec] });
    if (view.number >= s.viewServer.latest && isAcknowledged === isAcknowledgedInSpec) {
      const expected = names.nodes.filter((id) => s.viewServer.holders.has(names.idOf(id)));
      yield* listMismatches(owner, { latest: [view.number, s.viewServer.latest] });
      yield* compareAsJson(`${owner}.holders`, holders.toSorted(), expected);
    }
  }

  function* compareForwarded(owner: string, s: State, state: ServerState) {
    const { log, stored } = s.view[state.view.number];
    yield* listMismatches(owner, {
      backupHasState: [true, stored !== null],
      forwarded: [state.next - 1, s.server[names.idOf(state.self)].forwarded],
    });
    for (const [at, operation] of Object.entries(state.forwarded))
      yield* listMismatches(`${owner}.forwarded`, {
        [at]: [names.entries.numberOf(operation), log[Number(at) - 1]],
      });
  }

  /** Whether the spec has said what this message says. The other messages promise nothing. */
  const isAllowed = (s: State, from: NodeId, message: Types["message"]): boolean => {
    const p = names.idOf(from);
    switch (message.type) {
      case "State": {
        const { view, snapshot } = message;
        const { primary, start } = s.view[view.number];
        return primary === p && snapshot.done === start && compareView("", s, view).length === 0;
      }
      case "HasState":
        return s.view[message.number].backup === p && s.view[message.number].stored !== null;
      case "Forward": {
        const { primary, log } = s.view[message.number];
        return primary === p && log[message.at - 1] === names.entries.numberOf(message);
      }
      case "Accepted": {
        const { backup, stored } = s.view[message.number];
        return backup === p && message.at <= (stored ?? -1);
      }
      default:
        return true;
    }
  };

  return function* compare(s, after, event, before): Iterable<Mismatch> {
    const node = getActingNode(event);
    if (node === undefined) return;
    if (event.action === "request") names.entries.recordRequest(event.args);
    const host = after.nodes[node];
    const copy = followLog(s, node);
    answers.recordStep(event, before.nodes[node].core?.state.done ?? 0);

    if (event.action === "sync" || event.action === "crash")
      yield* compareDurable(`disk[${node}]`, s, readDisk(after, node), copy);
    if (!host.up) return;

    const [owner, { state }] = [`server[${node}]`, host.core];
    // While writes are pending, the node's memory is ahead of the spec.
    if (host.disk.pending.length === 0) yield* compareDurable(owner, s, state, copy);
    yield* compareViewServer(`viewServer[${node}]`, s, getViewServerState(state));
    if (state.isReady && !state.isRestarted && state.view.backup !== null)
      yield* compareForwarded(owner, s, state);
    yield* compareNewViewReply(state, event);

    for (const effect of listOutgoing(node, event, before, after)) {
      if (effect.kind === "reply") {
        const reply = { request: effect, result: effect.result };
        yield* answers.compare(`reply of ${node}`, s.answered, effect, reply);
        continue;
      }
      const message = unwrapTransfer(effect.message);
      const field = `message ${node} -> ${effect.to}`;
      if (!isAllowed(s, node, message)) yield { field, implementation: message, spec: "not sent" };
      if (message.type === "Answer")
        yield* answers.compare(`${field}: result`, s.answered, effect, message);
      if (message.type === "State" && !isStreamed(message.snapshot)) {
        const { view, snapshot } = message;
        transferred.replace(s.view[view.number].log);
        yield* transferred.compareReplica(`${field}: snapshot`, snapshot, snapshot.done);
      }
    }
  };
};
