// Compares one key of the store with specs/replication/sloppy-quorum/hinted-handoff.ts: copies and
// hints in memory and on disk, the coordinators' operations, messages and replies.
// `handoff-actions.mapping.ts` names the actions.

import type {
  IncrementalMapping,
  Instance,
  Mismatch,
  Read,
} from "../../../../specs/language/index.ts";
import { findVersion } from "../../../../specs/replication/version-lists.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import { getActingNode, listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import { actionsByNode, type Cluster, type ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { ReplyEffect } from "../../../runtime/host.ts";
import { listOutgoing, replayKey } from "../../conformance/step-io.mapping.ts";
import { getPlacement } from "../placement.ts";
import type { Copy, Operation, SloppyQuorumState } from "../schema.ts";
import type { sloppyQuorum } from "../sloppy-quorum.ts";
import {
  HandoffActions,
  type KeyLayout,
  type Spec,
  type TrackedRequest,
  type Types,
} from "./handoff-actions.mapping.ts";

type SpecState = Read<Spec["state"]>;

/** The spec's first nodes are the replicas, grouped by data centre. */
const createLayout = (
  { spec }: Instance<Spec>,
  config: Types["config"],
  key: string,
): KeyLayout => {
  const placement = getPlacement(config);
  const replicas = placement.replicasOf(key);
  const nodes = [...new Set([...replicas, ...config.nodes])];
  const centres = [...new Set(replicas.map(placement.centreOf))];
  return {
    key,
    replicas,
    idOf: (node) => spec.state.node.keys.values[nodes.indexOf(node)],
    centreOf: (node) => centres.indexOf(placement.centreOf(node)),
  };
};

/** Creates the mapping for one key in one run. */
export const createHandoffMapping = (
  target: Instance<Spec>,
  protocol: typeof sloppyQuorum,
  config: Types["config"],
  key: string,
): IncrementalMapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const layout = createLayout(target, config, key);
  const { idOf, replicas } = layout;
  const actions = new HandoffActions(layout);
  const compareFields: typeof listMismatches = (owner, pairs) =>
    listMismatches(owner, pairs).map(actions.restoreValues);

  const isSentCopy = (s: SpecState, copy: Copy): boolean => {
    const version = actions.numberVersion(copy);
    const isSent = version === 0 || findVersion(s.sent, version) !== undefined;
    return isSent && actions.values.get(version) === copy.value;
  };

  const compareStored = (s: SpecState, owner: string, node: NodeId, state: SloppyQuorumState) => {
    const { version, hints } = s.node[idOf(node)];
    const compareCopy = (name: string, copy: Copy | undefined, wanted: number) =>
      compareFields(name, {
        version: [actions.numberVersion(copy), wanted],
        value: [copy?.value ?? null, actions.values.get(wanted)],
      });
    return [
      ...compareCopy(owner, state.copies[key], version),
      ...replicas.flatMap((r) =>
        compareCopy(`${owner}.hints[${r}]`, state.hints[r]?.[key], hints[idOf(r)]),
      ),
    ];
  };

  const compareOperation = (
    s: SpecState,
    node: NodeId,
    request: TrackedRequest,
    operation: Operation,
  ) => {
    const { op, now } = request;
    const { phase, answered, answer, version } = s.operation[op];
    const owner = `operation[${op}] at ${node}`;
    const found = actions.numberVersion(operation.copy);
    const isQuerying = operation.phase === "read";
    if (operation.isDone) return compareFields(owner, { phase: ["done", phase] });
    // Each answer must have been given, counted once, and be no newer than the copy that was kept.
    const valid = operation.answered.filter(
      (r) => answered.has(idOf(r)) && answer[idOf(r)] <= found,
    );
    return compareFields(owner, {
      phase: [isQuerying ? "querying" : "storing", phase],
      answered: [operation.answered.length, new Set(valid).size],
      version: [isQuerying ? 0 : found, version],
      ...(!isQuerying && { time: [operation.copy.time, Math.max(operation.copy.time, now)] }),
    });
  };

  /** Whether the spec allows a message. A query promises nothing. */
  const isSent = (s: SpecState, from: NodeId, message: Types["message"]): boolean => {
    const { version, hints } = s.node[idOf(from)];
    switch (message.type) {
      case "Store":
      case "StandIn":
      case "HandOff":
        return message.key !== key || isSentCopy(s, message.copy);
      case "Found":
        return (
          !actions.requests.has(message.id) ||
          (isSentCopy(s, message.copy) && actions.numberVersion(message.copy) <= version)
        );
      case "Stored": {
        const r = idOf(message.replica);
        const request = actions.requests.get(message.id);
        return !request || Math.max(s.node[r].version, hints[r]) >= request.version;
      }
      case "HandedOff":
        return message.key !== key || version >= (actions.requests.get(message.by)?.version ?? 0);
      default:
        return true;
    }
  };

  const compareReply = (reply: ReplyEffect<Types>): Mismatch[] => {
    const request = actions.requests.get(requestKey(reply));
    const { result } = reply;
    if (request === undefined || result.type === "unknown") return [];
    return compareFields(`reply to request ${reply.seq} of ${reply.session}`, {
      type: [result.type, request.value === undefined ? "value" : "written"],
      ...(result.type === "value" && {
        value: [result.value, actions.values.get(request.version)],
      }),
    });
  };

  return {
    names: () => nameIds("node", [...new Set([...replicas, ...config.nodes])]),
    actions: actionsByNode((node, before, after, step) => {
      const inOrder = [...actions.list({ node, before, after, step })];
      return inOrder.length === 0 ? ("stutter" as const) : { inOrder };
    }),
    *compare(s, after, step, before): Iterable<Mismatch> {
      const node = getActingNode(step);
      if (node === undefined) return;
      const context = { node, before, after, step };
      const onDisk = replayKey(protocol, config, key, context);
      if (onDisk) yield* compareStored(s, `disk[${node}]`, node, onDisk);

      const { core, disk } = after.nodes[node];
      if (core === undefined) return;
      if (!disk.pending.some((record) => record.key === key))
        yield* compareStored(s, `node[${node}]`, node, core.state);
      for (const [id, operation] of Object.entries(core.state.operations)) {
        const request = actions.requests.get(id);
        if (request && operation !== before.nodes[node].core?.state.operations[id])
          yield* compareOperation(s, node, request, operation);
      }

      for (const effect of listOutgoing(context)) {
        if (effect.kind === "reply") yield* compareReply(effect);
        else if (!isSent(s, node, effect.message))
          yield {
            field: `message ${node} -> ${effect.to}`,
            implementation: effect.message,
            spec: "not sent",
          };
      }
    },
  };
};
