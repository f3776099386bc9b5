// Trace events of etcd's raft, as its TraceLogger is given them, read as events of the raft spec. They come with the build tag
// with_tla, in one file in the order of time.
//
// A cluster that is bootstrapped begins in term 1, with an entry for each member that all have committed. To the spec that is its
// initial state, so that terms and indices are counted from there.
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

/** What the spec needs to know beforehand, from a first reading. */
export interface EtcdBounds {
  readonly members: readonly string[];
  readonly term: number;
  readonly index: number;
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

/** The event in a line; none in a line that is of something else. */
const parseEtcdEvent = (value: unknown, place: string): EtcdEvent | undefined => {
  const given = value as { readonly tag?: string; readonly event?: EtcdEvent } & Partial<EtcdEvent>;
  if (given?.tag !== undefined && given.tag !== "trace") return undefined;
  const event = given?.event ?? given;
  if (
    typeof event?.name !== "string" ||
    typeof event.nid !== "string" ||
    typeof event.state?.term !== "number"
  )
    throw new SpecError(
      `${place}: this is no trace event of etcd's raft, which has a name, a nid and a state`,
    );
  return event as EtcdEvent;
};

/** What ends the part of a trace that the spec can follow. */
const findUnsupportedFeature = ({ name, msg }: EtcdEvent): string | undefined => {
  if (name === "ChangeConf") return "the configuration changes";
  return msg?.type === "MsgSnap" ? "a snapshot is sent" : undefined;
};

/** Reads the events once, for the bounds of the spec. */
export class EtcdBoundsScanner {
  private readonly started = new Map<string, EtcdEvent>();
  private readonly firstReady = new Map<string, EtcdEvent>();
  private members: readonly string[] = [];
  private isOver = false;
  private max = { term: 1, log: 0, entries: 1, sent: 0 };

  add(value: unknown, place: string): void {
    const event = parseEtcdEvent(value, place);
    if (!event || this.isOver) return;
    const { nid, name, state, log, msg, conf } = event;
    if (findUnsupportedFeature(event)) this.isOver = true;
    if (!this.started.has(nid)) this.started.set(nid, event);
    if (!this.firstReady.has(nid) && name === "Ready") this.firstReady.set(nid, event);
    if (conf[0].length > this.members.length) this.members = conf[0];
    const { max: most } = this;
    this.max = {
      term: Math.max(most.term, state.term, msg?.term ?? 0),
      log: Math.max(most.log, log),
      entries: Math.max(most.entries, msg?.type === "MsgApp" ? msg.entries : 0),
      sent: most.sent + (name.startsWith("Send") ? 1 : 0),
    };
  }

  get bounds(): EtcdBounds {
    const [first, ...others] = this.firstReady.values();
    if (!first) throw new SpecError("no node is ever ready, so that there is nothing to follow");
    const { state, log } = first;
    if (others.some((other) => other.state.term !== state.term || other.log !== log))
      throw new SpecError(
        "the nodes do not begin with the same term and log. Trace a cluster from its bootstrap on.",
      );
    const { max: most } = this;
    return {
      members: [...this.members].sort((one, other) => Number(one) - Number(other)),
      term: state.term,
      index: log,
      constants: {
        servers: this.members.length,
        terms: Math.max(1, most.term - state.term),
        // One more, since an entry is traced before it is appended.
        entries: Math.max(1, most.log - log + 1),
        batch: most.entries,
        inFlight: most.sent + 1,
        crashes: true,
        loss: true,
      },
    };
  }
}

export class EtcdTranslator {
  private readonly bounds: EtcdBounds;
  private readonly ready = new Set<string>();
  /** What each node has received last, and answers next, and what it had committed then. */
  private readonly received = new Map<string, EtcdMessage & { readonly committed: number }>();
  /**
   * What leaders had committed when they sent heartbeats, which does not say so. Those that are alike in all else are taken in any
   * order: the spec would follow each way, and come to the same.
   */
  private readonly heartbeats = new Map<string, number[]>();
  private readonly restarted = new Set<string>();
  /** Why the rest of the trace is not looked at, and from which line on. */
  cutoffReason: string | undefined;

  constructor(bounds: EtcdBounds) {
    this.bounds = bounds;
  }

  read(value: unknown, place: string): readonly LogEvent[] {
    const event = parseEtcdEvent(value, place);
    if (!event) return [];
    const { name, nid, msg } = event;
    if (!this.ready.has(nid)) {
      if (name === "Ready") this.ready.add(nid);
      return [];
    }
    const beyond = findUnsupportedFeature(event);
    if (beyond)
      this.cutoffReason ??= `${place}: ${beyond}, which the spec does not follow here. The lines from there on were not looked at.`;
    if (this.cutoffReason) return [];
    if (name.startsWith("Receive") && msg)
      this.received.set(nid, { ...msg, committed: event.state.commit });
    const does = this.toHints(event);
    if (name === "InitState") this.restarted.add(nid);
    // What is received, replicated and applied is traced before it takes effect.
    const isBefore = name.startsWith("Receive") || name === "Replicate";
    const state = { toServer: { [this.server(nid)]: this.toState(event) } };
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
      // The spec forgets in a crash what is committed, and learns it again.
      ...(this.restarted.has(nid) ? {} : { commitIndex: this.toIndex(state.commit) }),
      // A vote is given after it is sent, which is before the next Ready.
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

  /** A message that one node sends to another, or receives. */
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
        // To refuse a vote changes nothing.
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
          const alike = this.heartbeats.get(heartbeatKey(msg)) ?? [];
          this.heartbeats.set(heartbeatKey(msg), [...alike, this.toIndex(state.commit)]);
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

  /** A heartbeat names no entry but what the other is known to have of what is committed: it is an append of nothing after that. */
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
    answer: EtcdMessage,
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
    if (answer.reject) return { does: "rejectAppendEntriesRequest", args };
    if (!isHeartbeat && request.index < request.committed)
      return { does: "acknowledgeCommitted", args };
    if (!isHeartbeat) return { does: "acceptAppendEntriesRequest", args };
    // Its answer says nothing, and so is as good as lost.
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
