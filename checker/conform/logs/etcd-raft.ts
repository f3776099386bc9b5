// Translates traces of etcd's raft into log events for the Raft spec. etcd passes these events to
// its TraceLogger when built with the tag with_tla. They must be in one file, in order of time.
//
// A bootstrapped cluster starts in term 1, with one committed entry for each member. The spec
// treats that as its initial state, so terms and indices are counted from there.
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Json } from "../../result.ts";
import type { LogEvent } from "./read-log.ts";

interface EtcdMessage {
  readonly type: string;
  readonly term: number;
  readonly from: string;
  readonly to: string;
  readonly entries: number;
  readonly index: number;
  readonly commit: number;
  readonly reject: boolean;
}
interface EtcdEvent {
  readonly name: string;
  readonly nid: string;
  readonly state: { readonly term: number; readonly vote: string; readonly commit: number };
  readonly role: string;
  readonly log: number;
  readonly conf: readonly [readonly string[], readonly string[]];
  readonly msg?: EtcdMessage;
}

/** The facts about a trace that are needed before it can be followed. */
export interface EtcdBounds {
  readonly members: readonly string[];
  /** The term and the log length after bootstrapping. */
  readonly term: number;
  readonly index: number;
  /** Constants for an instance of the spec that is large enough for the trace. */
  readonly constants: { readonly [name: string]: number | boolean };
}

const ROLES: Readonly<Record<string, string>> = {
  StateFollower: "follower",
  StateCandidate: "candidate",
  StateLeader: "leader",
  StatePreCandidate: "follower",
};

const MESSAGE_TYPES = [
  "RequestVoteRequest",
  "RequestVoteResponse",
  "AppendEntriesRequest",
  "AppendEntriesResponse",
] as const;

/** Returns the event in a line, or undefined if the line has a tag other than "trace". */
const parseEtcdEvent = (value: unknown, location: string): EtcdEvent | undefined => {
  const line = value as { readonly tag?: string; readonly event?: EtcdEvent } & Partial<EtcdEvent>;
  if (line?.tag !== undefined && line.tag !== "trace") return undefined;
  const event = line?.event ?? line;
  if (
    typeof event?.name !== "string" ||
    typeof event.nid !== "string" ||
    typeof event.state?.term !== "number"
  )
    throw new SpecError(
      `${location}: expected a trace event of etcd's raft, with the fields name, nid and state`,
    );
  return event as EtcdEvent;
};

/** Says why the trace cannot be followed from this event on, if that is so. */
const findUnsupportedFeature = ({ name, msg }: EtcdEvent): string | undefined => {
  if (name === "ChangeConf") return "the configuration changes";
  return msg?.type === "MsgSnap" ? "a snapshot is sent" : undefined;
};

/** The first pass over a trace, which finds its bounds. */
export class EtcdBoundsScanner {
  private readonly firstReady = new Map<string, EtcdEvent>();
  private members: readonly string[] = [];
  private isOver = false;
  private max = { term: 1, log: 0, entries: 1, sent: 0 };

  add(value: unknown, location: string): void {
    const event = parseEtcdEvent(value, location);
    if (!event || this.isOver) return;
    const { nid, name, state, log, msg, conf } = event;
    if (findUnsupportedFeature(event)) this.isOver = true;
    if (!this.firstReady.has(nid) && name === "Ready") this.firstReady.set(nid, event);
    if (conf[0].length > this.members.length) this.members = conf[0];
    const { max } = this;
    this.max = {
      term: Math.max(max.term, state.term, msg?.term ?? 0),
      log: Math.max(max.log, log),
      entries: Math.max(max.entries, msg?.type === "MsgApp" ? msg.entries : 0),
      sent: max.sent + (name.startsWith("Send") ? 1 : 0),
    };
  }

  get bounds(): EtcdBounds {
    const [first, ...others] = this.firstReady.values();
    if (!first) throw new SpecError("the trace has no Ready event, so there is nothing to check");
    const { state, log } = first;
    if (others.some((other) => other.state.term !== state.term || other.log !== log))
      throw new SpecError(
        "the nodes do not start with the same term and log. Record the trace from the cluster's bootstrap.",
      );
    const { max } = this;
    return {
      members: [...this.members].sort((one, other) => Number(one) - Number(other)),
      term: state.term,
      index: log,
      constants: {
        servers: this.members.length,
        terms: Math.max(1, max.term - state.term),
        // One more, since an entry is traced before it is appended.
        entries: Math.max(1, max.log - log + 1),
        batch: max.entries,
        inFlight: max.sent + 1,
        crashes: true,
        loss: true,
      },
    };
  }
}

/** The second pass over a trace, which turns each line into log events. */
export class EtcdTranslator {
  private readonly bounds: EtcdBounds;
  /** Nodes that have finished bootstrapping. Their earlier events are skipped. */
  private readonly ready = new Set<string>();
  /** For each node, the message that it will answer next, and its commit index on receipt. */
  private readonly received = new Map<string, EtcdMessage & { readonly committed: number }>();
  /**
   * The leader's commit index when it sent each heartbeat, which the message does not carry.
   * Heartbeats with the same key may be matched in any order, since the spec reaches the same
   * state.
   */
  private readonly heartbeats = new Map<string, number[]>();
  private readonly restarted = new Set<string>();
  /** The line from which the rest of the trace is skipped, and why. */
  cutoffReason: string | undefined;

  constructor(bounds: EtcdBounds) {
    this.bounds = bounds;
  }

  read(value: unknown, location: string): readonly LogEvent[] {
    const event = parseEtcdEvent(value, location);
    if (!event) return [];
    const { name, nid, msg } = event;
    if (!this.ready.has(nid)) {
      if (name === "Ready") this.ready.add(nid);
      return [];
    }
    const unsupported = findUnsupportedFeature(event);
    if (unsupported)
      this.cutoffReason ??= `${location}: ${unsupported}, which is not supported. The rest of the trace was not checked.`;
    if (this.cutoffReason) return [];
    if (name.startsWith("Receive") && msg)
      this.received.set(nid, { ...msg, committed: event.state.commit });
    const does = this.toHints(event);
    if (name === "InitState") this.restarted.add(nid);
    // etcd traces received messages and new entries before they take effect.
    const isBefore = name.startsWith("Receive") || name === "Replicate";
    const state = { server: { [this.server(nid)]: this.toState(event) } };
    return [
      { event: `${name} ${nid}`, ...does, ...(isBefore ? { before: state } : { after: state }) },
    ];
  }

  private server(nid: string): string {
    return `server${this.bounds.members.indexOf(nid) + 1}`;
  }
  private toTerm(term: number): number {
    return Math.max(0, term - this.bounds.term);
  }
  private toIndex(index: number): number {
    return Math.max(0, index - this.bounds.index);
  }

  private toState({ name, nid, state, role, log }: EtcdEvent): { readonly [field: string]: Json } {
    const vote = state.vote === "0" ? null : this.server(state.vote);
    return {
      currentTerm: this.toTerm(state.term),
      role: ROLES[role] ?? role,
      log: { length: this.toIndex(log) },
      // The spec loses its commit index in a crash, and learns it again later.
      ...(this.restarted.has(nid) ? {} : { commitIndex: this.toIndex(state.commit) }),
      // etcd records a vote after tracing its message, so it is only reliable at the next Ready.
      ...(name === "Ready" ? { votedFor: vote } : {}),
    };
  }

  private toHints(event: EtcdEvent): Pick<LogEvent, "does" | "args"> {
    const { name, nid, state, msg } = event;
    const i = this.server(nid);
    switch (name) {
      case "InitState":
        return { does: "restart", args: { process: i } };
      case "BecomeCandidate":
        return { does: "timeout", args: { i } };
      case "BecomeLeader":
        return { does: "becomeLeader", args: { i } };
      case "Replicate":
        return { does: "clientRequest", args: { i } };
      case "Commit":
        return {
          does: [
            { action: "advanceCommitIndex", args: { i, index: this.toIndex(state.commit) } },
            "stutter",
          ],
        };
      case "BecomeFollower": {
        const later = MESSAGE_TYPES.map((type) => ({
          action: "updateTerm",
          args: { m: { type, to: i, term: this.toTerm(state.term) } },
        }));
        const leader = {
          action: "returnToFollowerState",
          args: { m: { type: "AppendEntriesRequest", to: i } },
        };
        return { does: [...later, leader, "stutter"] };
      }
      default:
        return msg === undefined || msg.from === msg.to
          ? { does: "stutter" }
          : this.toMessageHints(event, msg);
    }
  }

  /** Translates the sending or receiving of a message between two nodes. */
  private toMessageHints(
    { name, nid, role, state }: EtcdEvent,
    msg: EtcdMessage,
  ): Pick<LogEvent, "does" | "args"> {
    const [from, to] = [this.server(msg.from), this.server(msg.to)];
    const term = this.toTerm(msg.term);
    const request = this.received.get(nid);
    switch (name) {
      case "SendRequestVoteRequest":
        return { does: "requestVote", args: { i: from, j: to } };
      case "SendRequestVoteResponse":
        // Rejecting a vote changes nothing.
        return msg.reject
          ? { does: "stutter" }
          : {
              does: "grantVote",
              args: { m: { type: "RequestVoteRequest", from: to, to: from, term } },
            };
      case "ReceiveRequestVoteResponse":
        return msg.reject || role !== "StateCandidate" || msg.term !== state.term
          ? { does: "stutter" }
          : {
              does: "handleRequestVoteResponse",
              args: { m: { type: "RequestVoteResponse", from, to, term, granted: true } },
            };
      case "SendAppendEntriesRequest":
        if (msg.type === "MsgHeartbeat") {
          const earlier = this.heartbeats.get(heartbeatKey(msg)) ?? [];
          this.heartbeats.set(heartbeatKey(msg), [...earlier, this.toIndex(state.commit)]);
        }
        return { does: "streamEntries", args: { i: from, j: to, ...this.toEntryRange(msg) } };
      case "SendAppendEntriesResponse":
        return request === undefined
          ? { does: "stutter" }
          : this.toAppendResponseHints(request, msg);
      case "ReceiveAppendEntriesResponse": {
        if (role !== "StateLeader" || msg.term !== state.term || msg.type === "MsgHeartbeatResp")
          return { does: "stutter" };
        const m = { type: "AppendEntriesResponse", from, to, term, success: !msg.reject };
        return msg.reject
          ? { does: "handleAppendEntriesRefusal", args: { m } }
          : {
              does: "handleAppendEntriesResponse",
              args: { m: { ...m, matchIndex: this.toIndex(msg.index) } },
            };
      }
      default:
        return { does: "stutter" };
    }
  }

  /** Treats a heartbeat as an empty append after the last committed entry that the follower has. */
  private toEntryRange(msg: EtcdMessage): {
    readonly prevLogIndex: number;
    readonly count: number;
  } {
    return msg.type === "MsgHeartbeat"
      ? { prevLogIndex: this.toIndex(msg.commit), count: 0 }
      : { prevLogIndex: this.toIndex(msg.index), count: msg.entries };
  }

  private toAppendResponseHints(
    request: EtcdMessage & { readonly committed: number },
    response: EtcdMessage,
  ): Pick<LogEvent, "does" | "args"> {
    const [from, to, term] = [
      this.server(request.from),
      this.server(request.to),
      this.toTerm(request.term),
    ];
    const { prevLogIndex, count } = this.toEntryRange(request);
    const isHeartbeat = request.type === "MsgHeartbeat";
    const commitIndex = isHeartbeat
      ? this.heartbeats.get(heartbeatKey(request))?.shift()
      : this.toIndex(request.commit);
    const m = {
      type: "AppendEntriesRequest",
      from,
      to,
      term,
      prevLogIndex,
      entries: { length: count },
    };
    const args = { m: commitIndex === undefined ? m : { ...m, commitIndex } };
    if (response.reject) return { does: "rejectAppendEntriesRequest", args };
    if (!isHeartbeat && request.index < request.committed)
      return { does: "acknowledgeCommitted", args };
    if (!isHeartbeat) return { does: "acceptAppendEntriesRequest", args };
    // A heartbeat response carries no index, so the spec's response is treated as lost.
    const lost = {
      type: "AppendEntriesResponse",
      from: to,
      to: from,
      term,
      success: true,
      matchIndex: prevLogIndex,
    };
    const accept = { action: "acceptAppendEntriesRequest", args };
    return { does: { inOrder: [accept, { action: "dropMessage", args: { message: lost } }] } };
  }
}

const heartbeatKey = ({ from, to, term, commit }: EtcdMessage): string =>
  [from, to, term, commit].join();
