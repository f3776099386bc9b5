// Compares one key of the store with specs/replication/quorum-store/quorum-cas.ts: memory, disks,
// the replies that coordinators have counted, messages, remembered writes, and replies to clients.
// `cas-actions.mapping.ts` names the actions.

import type {
  IncrementalMapping,
  Instance,
  Mismatch,
  Read,
} from "../../../../specs/language/index.ts";
import { hasAccepted } from "../../../../specs/replication/quorum-store/quorum-cas.ts";
import { findVersion } from "../../../../specs/replication/version-lists.ts";
import { nameIds } from "../../../kit/conformance/conformance-plan.mapping.ts";
import { getActingNode, listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { ConfigOf } from "../../../kit/protocol.ts";
import { actionsByNode, type Cluster, type ClusterEvent } from "../../../runtime/cluster.ts";
import type { Lsn, NodeId } from "../../../runtime/core.ts";
import { listOutgoing, replayKey } from "../../conformance/step-io.mapping.ts";
import { type Copy, getCopyValue, getStored, type Lineage, type StoredCopy } from "../copies.ts";
import { EMPTY_LINEAGE, getLineage } from "../lineage.ts";
import type { Operation, Replica } from "../state.ts";
import type { store } from "../store.ts";
import { findWrite, type Writes } from "../writes.ts";
import {
  type Attempt,
  CasActions,
  listOperations,
  type Spec,
  type TrackedReply,
  type TrackedRequest,
  type Types,
} from "./cas-actions.mapping.ts";
import { ListingComparison } from "./listing.mapping.ts";

type SpecState = Read<Spec["state"]>;

/** Creates the mapping for one key in one run. */
export const createCasMapping = (
  { spec }: Instance<Spec>,
  protocol: typeof store,
  config: ConfigOf<typeof store.schema>,
  key: string,
  allKeys: readonly string[],
): IncrementalMapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const replicas = spec.state.replica.keys.values;
  const idOf = (node: NodeId) => replicas[config.nodes.indexOf(node)];
  const actions = new CasActions(key, idOf);
  const compareFields: typeof listMismatches = (owner, pairs) => {
    const mismatches = listMismatches(owner, pairs);
    return mismatches.length === 0 ? mismatches : mismatches.map(actions.restoreValues);
  };
  const versionOf = (copy: Copy | null | undefined) => actions.numberVersion(copy?.version);
  const valueOf = (copy: Copy | null) => actions.numberValue(getCopyValue(copy));
  /** Returns undefined if no copy of this version was sent. */
  const findValue = (s: SpecState, version: number) =>
    version === 0 ? 0 : findVersion(s.copies, version)?.value;
  const isSentCopy = (s: SpecState, copy: Copy | null) =>
    findValue(s, versionOf(copy)) === valueOf(copy);

  const compareStored = (s: SpecState, owner: string, node: NodeId, stored?: StoredCopy) => {
    const { version, promises } = s.replica[idOf(node)];
    return compareFields(owner, {
      version: [versionOf(stored?.copy), version],
      value: [valueOf(stored?.copy ?? null), findValue(s, version)],
      promised: [actions.numberVersion(stored?.promised), promises.at(-1)?.version ?? 0],
    });
  };

  /** Returns the claims that changed the value in the lineage of `version`, newest first. */
  const listWinners = (s: SpecState, version: number, since: number): number[] => {
    const winners: number[] = [];
    // A parent is older than its child, so one pass from the end finds them all.
    const { links } = s;
    let sought = version;
    for (let i = links.length - 1; i >= 0 && sought > since; i--) {
      const link = links[i];
      const linked = link.version;
      if (linked < sought) break;
      if (linked > sought) continue;
      if (link.changes) winners.push(sought);
      sought = link.parent;
    }
    return winners;
  };

  /** The store keeps only the last winner of each node. */
  const compareLineage = (
    s: SpecState,
    owner: string,
    lineage: Lineage,
    { version, since }: { readonly version: number; readonly since: number },
  ) => {
    const nodes: (NodeId | undefined)[] = [];
    const latest: number[] = [];
    for (const winner of listWinners(s, version, since)) {
      const node = actions.findVersion(winner)?.node;
      if (nodes.includes(node)) continue;
      nodes.push(node);
      latest.push(winner);
    }
    const kept: number[] = [];
    for (const winner of lineage.winners) kept.unshift(actions.numberVersion(winner));
    return compareFields(`${owner}.lineage`, {
      version: [actions.numberVersion(lineage.version), version],
      since: [actions.numberVersion(lineage.since), since],
      winners: [kept.join(), latest.join()],
    });
  };

  /** Whether a replica may have given this answer. The spec keeps only its first plain answer. */
  const isAnswer = (s: SpecState, from: NodeId, attempt: Attempt, copy: Copy | null): boolean => {
    const r = idOf(from);
    const { request, claim } = attempt;
    const version = versionOf(copy);
    if (!isSentCopy(s, copy)) return false;
    if (claim !== undefined) return findVersion(s.replica[r].promises, claim)?.held === version;
    const { answered, answer } = s.operation[request.op];
    const isAfterFirst = !request.isQuerying || (answered.has(r) && answer[r] <= version);
    return isAfterFirst && version <= s.replica[r].version;
  };

  const isAcknowledged = (s: SpecState, from: NodeId, { storing }: Attempt): boolean =>
    storing !== undefined &&
    hasAccepted(s.replica[idOf(from)], storing) &&
    (findVersion(s.links, storing) === undefined || hasAccepted(s.known[idOf(from)], storing));

  /** A coordinator must work on what the client has asked for. */
  const compareCommand = (s: SpecState, owner: string, { command }: Operation, op: number) => {
    const { phase, kind, expected, value } = s.operation[op];
    if (phase !== "running") return [];
    return compareFields(`${owner}.command`, {
      kind: [command.type === "delete" ? "put" : command.type, kind],
      ...("value" in command && { value: [actions.numberValue(command.value), value] }),
      ...(command.type === "cas" && {
        expected: [actions.numberValue(command.expected), expected],
      }),
    });
  };

  /** A coordinator may have heard less than was said, but never more, and nothing twice. */
  function* compareOperation(s: SpecState, node: NodeId, operation: Operation, attempt: Attempt) {
    const owner = `operation[${attempt.request.op}] at ${node}`;
    yield* compareCommand(s, owner, operation, attempt.request.op);
    const { answers, stored, copy, changes } = operation;
    const valid = answers.filter((one) => isAnswer(s, one.from, attempt, one.copy));
    const accepted = stored.filter((from) => isAcknowledged(s, from, attempt));
    yield* compareFields(owner, {
      answers: [answers.length, new Set(valid.map(({ from }) => from)).size],
      stored: [stored.length, new Set(accepted).size],
    });
    if (attempt.claim === undefined) return;
    for (const { from, lineage = EMPTY_LINEAGE } of valid) {
      const { held = -1, since = 0 } =
        findVersion(s.known[idOf(from)].promises, attempt.claim) ?? {};
      yield* compareLineage(s, `${owner}.answers[${from}]`, lineage, { version: held, since });
    }
    if (copy === null) return;
    const link = findVersion(s.links, attempt.claim);
    yield* compareFields(owner, {
      value: [valueOf(copy), findValue(s, attempt.claim)],
      changes: [changes, link?.changes],
      wins: [
        changes || operation.winner !== undefined,
        s.operation[attempt.request.op].version === attempt.claim,
      ],
    });
    if (link) yield* compareLineage(s, owner, copy.lineage ?? EMPTY_LINEAGE, link);
  }

  /** Whether the spec allows a message. Queries, refusals and lists of versions promise nothing. */
  const isSent = (s: SpecState, from: NodeId, to: NodeId, message: Types["message"]): boolean => {
    switch (message.type) {
      case "Answer": {
        const attempt = actions.findAttempt(to, message.op);
        return !attempt || message.outbid !== undefined || isAnswer(s, from, attempt, message.copy);
      }
      case "Stored": {
        const attempt = actions.findAttempt(to, message.op);
        return !attempt || isAcknowledged(s, from, attempt);
      }
      case "Store":
      case "Repair":
        return message.key !== key || isSentCopy(s, message.copy);
      case "Copies":
        return message.copies.every((one) => one.key !== key || isSentCopy(s, one.copy));
      default:
        return true;
    }
  };

  /** Returns the claim with which a `cas` has won, according to the lineage of its last one. */
  const findWinningClaim = (s: SpecState, { claims, version }: TrackedRequest) =>
    listWinners(s, version, findVersion(s.links, version)?.since ?? 0).find((winner) =>
      claims.includes(winner),
    );

  const predictResultType = (s: SpecState, request: TrackedRequest): string => {
    const { type } = request.command;
    if (type === "get") return "value";
    return type === "cas" && findWinningClaim(s, request) === undefined ? "different" : "written";
  };

  /** The smallest quorum that overlaps any other of its size, and the nodes' R and W. */
  const minClaim =
    replicas.length + 1 - Math.min(Math.ceil(replicas.length / 2), config.read, config.write);
  const overlapsClaims = (quorum: number) => quorum + minClaim > replicas.length;

  const getQuorums = ({ command, base }: TrackedRequest): { r: number; w: number } => {
    const { r = config.read, w = config.write } = command;
    const claim = Math.max(minClaim, r, w);
    return base === undefined ? { r, w } : { r: claim, w: claim };
  };

  /** The spec knows only the smallest quorums of a run. A request may have needed larger ones. */
  function* compareQuorums(s: SpecState, owner: string, request: TrackedRequest, version: number) {
    const { command, answered, base } = request;
    const { r, w } = getQuorums(request);
    const answers =
      base === undefined
        ? [...answered.values()].filter((answer) => answer <= version).length
        : replicas.filter((id) => findVersion(s.replica[id].promises, version)).length;
    if (answers < r) yield { field: `${owner}.answers`, implementation: answers, spec: r };
    if (command.type === "get" && !(command.writeBack ?? config.writeBack)) return;
    const copies = replicas.filter((id) => hasAccepted(s.replica[id], version)).length;
    if (copies < w) yield { field: `${owner}.copies`, implementation: copies, spec: w };
  }

  /**
   * No claim may pass over an acknowledged write, unless the reply has warned of that with
   * `minRead`. It may warn only if the write is small, and could not know of a claim.
   */
  function* compareMinRead(
    s: SpecState,
    owner: string,
    request: TrackedRequest,
    version: number,
    minRead?: number,
  ) {
    const { r, w } = getQuorums(request);
    const copies = replicas.filter((id) => hasAccepted(s.replica[id], version)).length;
    const mayWarn = !overlapsClaims(w) && !(request.followsClaim && overlapsClaims(r));
    const warns = mayWarn && (minRead !== undefined || !overlapsClaims(copies));
    yield* compareFields(owner, {
      minRead: [minRead, warns ? replicas.length - w + 1 : undefined],
    });
    if (!warns && !overlapsClaims(copies))
      yield {
        field: `${owner}.copies`,
        implementation: copies,
        spec: replicas.length - minClaim + 1,
      };
  }

  function* compareReply(s: SpecState, { request, result, version }: TrackedReply) {
    const owner = `reply to request ${request.id.seq} of ${request.id.session}`;
    const type = version === undefined ? "unavailable" : predictResultType(s, request);
    yield* compareFields(owner, { type: [result.type, type] });
    if (version === undefined) return;
    if ("value" in result)
      yield* compareFields(owner, {
        value: [actions.numberValue(result.value), findValue(s, version)],
      });
    if (result.type === "value")
      yield* compareFields(owner, { hasVersion: [result.version !== null, result.value !== null] });
    if (result.type === "written" && request.command.type === "cas")
      yield* compareFields(owner, {
        version: [actions.numberVersion(result.version), findWinningClaim(s, request)],
      });
    yield* compareQuorums(s, owner, request, version);
    if (result.type === "written")
      yield* compareMinRead(s, owner, request, version, result.minRead);
  }

  /** A coordinator remembers the version of each write for retries, until its table is full. */
  function* compareWrites(s: SpecState, node: NodeId, writes: Writes) {
    for (const { id, command, coordinator, version } of actions.requests) {
      if (coordinator !== node || version === 0) continue;
      if (command.type !== "put" && command.type !== "delete") continue;
      const write = findWrite(writes, id);
      if (write === undefined && writes.sizes.old >= config.limits.writes) continue;
      const copies = replicas.filter((r) => hasAccepted(s.replica[r], version)).length;
      yield* compareFields(`replica[${node}].writes[${id.session} ${id.seq}]`, {
        version: [actions.numberVersion(write?.version), version],
        ...(write?.isStored && { isStored: [true, copies >= (command.w ?? config.write)] }),
      });
    }
  }

  /** Each node's frozen table of copies that matches the spec, until the spec takes a step. */
  const matchingCopies = new Map<NodeId, Replica["copies"]>();

  const compareCopy = (s: SpecState, node: NodeId, copies: Replica["copies"], durable: Lsn) => {
    const stored = getStored(copies, key);
    if ((stored?.lsn ?? 0) > durable) return [];
    const matching = matchingCopies.get(node);
    // Usually it is another key that has changed.
    const mismatches =
      matching && getStored(matching, key) === stored
        ? []
        : [
            ...compareStored(s, `replica[${node}]`, node, stored),
            ...compareLineage(s, `replica[${node}]`, getLineage(stored), s.known[idOf(node)]),
          ];
    if (mismatches.length === 0 && Object.isFrozen(copies)) matchingCopies.set(node, copies);
    return mismatches;
  };

  const listings = new ListingComparison(key, allKeys, versionOf);
  const getStableVersion = (s: SpecState): number =>
    replicas.map((r) => s.replica[r].version).sort((a, b) => b - a)[config.write - 1];

  return {
    names: () => nameIds("replica", config.nodes),
    actions: actionsByNode((node, before, after, step) => {
      const inOrder = actions.list({ node, before, after, step });
      if (inOrder.length === 0) return "stutter" as const;
      matchingCopies.clear();
      return { inOrder };
    }),
    // This runs for every key in every step, which is too often for a generator.
    compare(s, after, step, before) {
      const mismatches: Mismatch[] = [];
      const node = getActingNode(step);
      if (node === undefined) return mismatches;
      const context = { node, before, after, step };
      const request = step.action === "request" ? actions.findRequest(step.args) : undefined;
      if (request)
        request.followsClaim ??=
          replicas.filter((r) => s.replica[r].promises.length > 0).length >= minClaim;
      const onDisk = replayKey(protocol, config, key, context);
      if (onDisk)
        mismatches.push(...compareStored(s, `disk[${node}]`, node, getStored(onDisk.copies, key)));

      const { core, disk } = after.nodes[node];
      if (core === undefined) return mismatches;
      const earlier = before.nodes[node].core?.state;
      const { copies, operations, start, writes } = core.state;
      if (matchingCopies.get(node) !== copies)
        mismatches.push(...compareCopy(s, node, copies, disk.lsn));
      for (const operation of operations === earlier?.operations
        ? []
        : listOperations(operations)) {
        if (operation === earlier?.operations[operation.number]) continue;
        if (operation.command.key !== key || operation.waits) continue;
        const attempt = actions.findAttempt(node, { start, number: operation.number });
        if (attempt) mismatches.push(...compareOperation(s, node, operation, attempt));
      }

      if (writes !== earlier?.writes) mismatches.push(...compareWrites(s, node, writes));
      for (const reply of actions.replies) mismatches.push(...compareReply(s, reply));
      if (listings.isAffectedBy(step))
        mismatches.push(...listings.compare(context, () => getStableVersion(s)));
      for (const effect of listOutgoing(context))
        if (effect.kind === "send" && !isSent(s, node, effect.to, effect.message))
          mismatches.push({
            field: `message ${node} -> ${effect.to}`,
            implementation: effect.message,
            spec: "not sent",
          });
      return mismatches;
    },
  };
};
