// A snapshot that arrives late or twice must not erase what its receiver has stored since. Each case
// runs on every protocol that sends snapshots.
//
// A case holds back a snapshot, and gets writes acknowledged that only the leader and the receiver
// store. Then the snapshot arrives and the leader crashes. Every write must survive that.
import { describe, expect, test } from "vitest";
import { natural } from "../../../../impl/kit/fields.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { timedCluster } from "../timed-cluster.ts";
import { type LogName, logs, type Untyped } from "./logs.ts";

const NODES = ["a", "b", "c"];
const MAX_WAIT_MS = 20_000;
/** With `keep: 1`, a node has dropped the first of this many entries. */
const WRITES_TO_COMPACT = 6;

const SNAPSHOT_MESSAGES: Record<LogName, string> = {
  raft: "InstallSnapshotRequest",
  multiPaxos: "CatchUp",
  zab: "Snapshot",
  primaryBackup: "State",
  leaderFollower: "Install",
};

const counter = replicated({
  name: "counter",
  commands: { increment: {} },
  results: { counted: { count: natural } },
  initial: () => ({ count: 0 }),
  apply: { increment: (state) => ({ type: "counted", count: ++state.count }) },
});

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: { readonly type: string };
}

const mentions = ({ message }: Envelope, text: string) => JSON.stringify(message).includes(text);

class Scenario {
  /** The node that needs the snapshot. */
  readonly receiver: string;
  /** Messages to the receiver that match this are held back. */
  private isHeld: (envelope: Envelope) => boolean = () => false;
  private readonly held: Envelope[] = [];
  private isolated: string | undefined;
  private writes = 0;
  private readonly protocol: Untyped;
  private readonly cluster: ReturnType<typeof timedCluster<Untyped, Untyped>>;

  constructor(private readonly log: LogName) {
    this.protocol = (logs[log] as Untyped)(counter);
    this.cluster = timedCluster(this.protocol, NODES, { keep: 1 }, 40);
    this.write();
    // In primary-backup, only the spare lacks the state.
    this.receiver = this.findNode("spare") ?? this.findOtherThan(this.getLeader());
  }

  private readonly isSnapshot = ({ message }: Envelope): boolean =>
    message.type === SNAPSHOT_MESSAGES[this.log];

  /** Holds back writes and snapshots until the leader has sent a snapshot, and returns it. */
  fallBehind(): Envelope {
    this.isHeld = (envelope) => this.isSnapshot(envelope) || mentions(envelope, "increment");
    for (let i = 0; i < WRITES_TO_COMPACT; i++) this.write();
    this.isolated = this.findNode("backup");
    // Raft also sends empty chunks, to probe a silent follower.
    const find = () => this.held.find((one) => this.isSnapshot(one) && mentions(one, "count"));
    this.runUntil("a snapshot is sent", () => find() !== undefined);
    this.isolated = undefined;
    this.isHeld = () => false;
    return find() as Envelope;
  }

  deliver(envelope: Envelope): void {
    this.cluster.deliver(envelope);
  }

  deliverHeldWrites(): void {
    for (const envelope of this.held.splice(0))
      if (!this.isSnapshot(envelope)) this.deliver(envelope);
  }

  /** The reply counts the writes so far, so it shows whether one was lost. */
  write(): void {
    const replies = this.cluster.request(this.getLeader(), { type: "increment" });
    this.runUntil("a write is answered", () => replies.length > 0);
    expect(replies[0]).toEqual({ type: "counted", count: ++this.writes });
  }

  /** Cuts off the third node, so that it lacks these writes. */
  writeThroughReceiver(): void {
    this.isolated = this.findOtherThan(this.getLeader(), this.receiver);
    for (let i = 0; i < WRITES_TO_COMPACT; i++) this.write();
  }

  restart(node: string): void {
    this.cluster.crash(node);
    this.cluster.start(node);
  }

  /** Crashes the leader, and restarts it once the others have taken a write. */
  failOver(): void {
    const leader = this.getLeader();
    this.cluster.crash(leader);
    this.cluster.network.length = 0;
    this.isolated = undefined;
    this.isHeld = () => false;
    if (this.log === "leaderFollower")
      this.cluster.request(this.findOtherThan(leader), { type: "promote" });
    this.write();
    this.cluster.start(leader);
    this.write();
  }

  private getLeader(): string {
    const find = () => this.findNode("leader") ?? this.findNode("primary");
    this.runUntil("there is a leader", () => find() !== undefined);
    return find() as string;
  }

  /** A node that was cut off or has just restarted may still claim a role of an earlier term. */
  private findNode(role: string): string | undefined {
    const claims = NODES.flatMap((node) => {
      const state = this.cluster.stateOf(node);
      return state === undefined ? [] : [{ node, ...this.protocol.leadership(state) }];
    });
    const latestTerm = Math.max(...claims.map(({ term }) => term));
    return claims.find((claim) => claim.role === role && claim.term === latestTerm)?.node;
  }

  private findOtherThan(...nodes: string[]): string {
    return NODES.findLast((node) => !nodes.includes(node)) as string;
  }

  private runUntil(what: string, isDone: () => boolean): void {
    for (let ms = 0; !isDone(); ms++) {
      if (ms === MAX_WAIT_MS) throw new Error(`Waited in vain until ${what}.`);
      this.cluster.run(1, (envelope) => this.route(envelope));
    }
  }

  /** Returns whether the message arrives now. */
  private route(envelope: Envelope): boolean {
    const { from, to } = envelope;
    if (from === to) return true;
    if (from === this.isolated || to === this.isolated) return false;
    if (to !== this.receiver || !this.isHeld(envelope)) return true;
    this.held.push(envelope);
    return false;
  }
}

/** Says what happens between the sending of a snapshot and its late arrival. */
const CASES: Record<string, (scenario: Scenario, snapshot: Envelope) => void> = {
  "arrives twice": (scenario, snapshot) => {
    scenario.deliver(snapshot);
    scenario.writeThroughReceiver();
  },
  "arrives again after its receiver has restarted": (scenario, snapshot) => {
    scenario.deliver(snapshot);
    scenario.writeThroughReceiver();
    scenario.restart(scenario.receiver);
  },
  "is overtaken by another snapshot": (scenario) => scenario.writeThroughReceiver(),
  "is overtaken by the writes that it stands for": (scenario) => {
    scenario.deliverHeldWrites();
    scenario.writeThroughReceiver();
  },
  "is overtaken by writes that a restart has left unapplied": (scenario) => {
    scenario.deliverHeldWrites();
    scenario.writeThroughReceiver();
    scenario.restart(scenario.receiver);
  },
  "arrives after an election": (scenario) => {
    scenario.writeThroughReceiver();
    scenario.failOver();
    scenario.writeThroughReceiver();
  },
};

describe.for(Object.keys(logs) as LogName[])("%s", (log) => {
  test.for(Object.entries(CASES))("loses no write if a snapshot %s", ([, happen]) => {
    const scenario = new Scenario(log);
    const snapshot = scenario.fallBehind();
    happen(scenario, snapshot);
    scenario.deliver(snapshot);
    scenario.failOver();
  });
});
