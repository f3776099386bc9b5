/**
 * Distributed deadlock detection. Each site runs a lock manager for its own keys, and together they
 * find deadlocks that no site sees alone. A transaction locks keys at any sites, and releases at
 * each of them when it ends. There are three methods:
 *
 * probes:   A waiting transaction sends a probe along the edges of the wait-for graph. Only
 *           transactions with smaller names forward it, so it returns only to the greatest one in
 *           a cycle, which becomes the victim.
 * central:  All sites report their wait-for edges to the first site by name, which finds cycles.
 * timeouts: A transaction that waits for a whole period becomes a victim, deadlocked or not.
 *
 * Probes and reports describe past waits, so with any method a victim may not be deadlocked, for
 * example when another victim has already broken its cycle. This costs a retry, but no safety.
 *
 * A victim keeps its granted locks, because its client must undo its work first.
 *
 * Source:     Chandy, Misra and Haas, "Distributed Deadlock Detection", ACM TOCS 1(2), 1983; Knapp,
 *             "Deadlock Detection in Distributed Databases", ACM Computing Surveys 19(4), 1987.
 * Spec:       specs/transactions/deadlock-detection/deadlock-detection.ts.
 * Simplified: No site knows where a transaction waits, so probes go to all. Locks do not expire.
 */
import { dictionary, interval, name, natural, node as nodeName, z } from "../../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";
import {
  type LockTable,
  lockManager,
  onKey,
  type Wait,
} from "../two-phase-locking/lock-manager.ts";

const transaction = name().describe(
  "unique transaction name; the greatest name in a deadlock is the victim",
);
const lockRequest = {
  transaction,
  key: name(1_024).describe("the key to lock"),
  mode: z.enum(["shared", "exclusive"]).default("exclusive").describe("shared or exclusive"),
};
const lock = z.object({
  transaction,
  from: z.string(),
  until: z.string().nullable(),
  isExclusive: z.boolean(),
  isGranted: z.boolean(),
});

const deadlockDetectionSchema = schema({
  config: {
    detection: z
      .enum(["probes", "central", "timeouts"])
      .default("probes")
      .describe("how deadlocks are detected: probes, central or timeouts"),
    period: interval(500, 1_000).describe("milliseconds between searches for deadlocks"),
    patience: interval(5_000, 5_000).describe("milliseconds before lock returns `waiting`"),
  },
  messages: {
    /** Transaction `from`, which is blocked at `site`, waits for `to` directly or transitively. */
    Probe: { from: transaction, to: transaction, site: nodeName },
    Report: { waits: z.array(z.object({ from: transaction, to: transaction })) },
    Victim: { transaction },
  },
  records: {
    Wanted: lockRequest,
    Aborted: { transaction },
    Released: { transaction },
    Checkpoint: { locks: z.array(lock), victims: z.array(transaction) },
  },
  commands: { lock: lockRequest, release: { transaction } },
  results: {
    granted: {},
    /** The transaction keeps its position in the queue. It must call `lock` again, or `release`. */
    waiting: {},
    /** The transaction must undo its work, and release at all nodes. */
    victim: {},
    released: {},
  },
  timers: { search: {}, patience: { session: z.string(), seq: natural } },
});

interface WaitingRequest {
  readonly transaction: string;
  readonly request: RequestId;
}

export interface DeadlockDetectionState {
  // Durable.
  locks: LockTable;
  victims: string[];
  // Volatile.
  waiting: WaitingRequest[];
  /** The probes forwarded in this period. Each is forwarded once, even if it arrives again. */
  passed: Record<string, true>;
  /** At the central detector: the latest wait-for edges of each site. */
  reports: Record<string, Wait[]>;
  /** The transactions that have been blocked since the last search. */
  overdue: string[];
}
type LockSiteNode = Node<typeof deadlockDetectionSchema, DeadlockDetectionState>;

/** Lock managers at several sites that detect deadlocks among them. */
export const deadlockDetection = protocol(
  { name: "deadlock-detection", version: 1, schema: deadlockDetectionSchema },
  {
    initial: (): DeadlockDetectionState => ({
      locks: [],
      victims: [],
      waiting: [],
      passed: dictionary(),
      reports: dictionary(),
      overdue: [],
    }),
    start: (node) => node.expireIn({ type: "search" }, node.config.period),

    apply: {
      Wanted: ({ locks }, { transaction, key, mode }) =>
        void lockManager.acquire(locks, transaction, onKey(key), mode === "exclusive"),
      Aborted: ({ locks, victims }, { transaction }) => {
        lockManager.withdraw(locks, transaction);
        victims.push(transaction);
      },
      Released: (state, { transaction }) => {
        lockManager.release(state.locks, transaction);
        state.victims = state.victims.filter((victim) => victim !== transaction);
      },
      Checkpoint: (state, { locks, victims }) => void Object.assign(state, { locks, victims }),
    },
    checkpoint: ({ locks, victims }) => [{ type: "Checkpoint", locks, victims }],

    serve: {
      lock: (node, { transaction, key, mode }, request) => {
        if (node.state.victims.includes(transaction))
          return node.reply(request, { type: "victim" });
        node.append({ type: "Wanted", transaction, key, mode });
        if (!blockedTransactions(node.state).has(transaction))
          return node.reply(request, { type: "granted" });
        node.state.waiting.push({ transaction, request });
        node.expireIn(waitTimer(request), node.config.patience);
      },
      release: (node, { transaction }, request) => {
        node.append({ type: "Released", transaction });
        node.reply(request, { type: "released" });
        endWait(node, transaction, "released");
      },
    },

    receive: {
      Probe: (node, { from, to, site }) => {
        const id = JSON.stringify([from, to, site]);
        if (id in node.state.passed) return;
        for (const wait of lockManager.waits(node.state.locks).filter((edge) => edge.from === to)) {
          node.state.passed[id] = true;
          sendProbe(node, from, wait.to, site);
        }
      },
      Report: (node, { waits }, from) => {
        const { reports } = node.state;
        reports[from] = waits;
        for (const waiter of new Set(waits.map((wait) => wait.from))) {
          const transaction = lockManager.victimOf(
            lockManager.deadlockOf(Object.values(reports).flat(), waiter),
          );
          if (transaction === undefined) continue;
          node.sendAll(node.config.nodes, { type: "Victim", transaction });
          for (const site of Object.keys(reports))
            reports[site] = reports[site].filter((wait) => wait.from !== transaction);
        }
      },
      Victim: (node, { transaction }) => abortVictim(node, transaction),
    },

    expire: {
      search: (node) => {
        const { state, config, self } = node;
        const waits = lockManager.waits(state.locks);
        if (config.detection === "probes") {
          state.passed = dictionary();
          for (const { from, to } of waits) sendProbe(node, from, to, self);
        } else if (config.detection === "central")
          node.send([...config.nodes].sort()[0], { type: "Report", waits });
        else {
          for (const transaction of [...state.overdue]) abortVictim(node, transaction);
          state.overdue = [...blockedTransactions(state)];
        }
        node.expireIn({ type: "search" }, config.period);
      },
      patience: (node, { session, seq }) =>
        replyToWaiting(
          node,
          ({ request }) => request.session === session && request.seq === seq,
          "waiting",
        ),
    },
    status: (state) => ({
      role: "site",
      also: {
        locks: state.locks.filter(({ isGranted }) => isGranted).length,
        waiting: blockedTransactions(state).size,
        victims: state.victims.length,
      },
    }),
  },
);

const waitTimer = ({ session, seq }: RequestId) => ({ type: "patience", session, seq }) as const;

const blockedTransactions = ({ locks }: DeadlockDetectionState): Set<string> =>
  new Set(locks.filter(({ isGranted }) => !isGranted).map(({ transaction }) => transaction));

const sendProbe = (node: LockSiteNode, from: string, to: string, site: string): void => {
  if (to === from) node.send(site, { type: "Victim", transaction: from });
  else if (to < from) node.sendAll(node.config.nodes, { type: "Probe", from, to, site });
};

const abortVictim = (node: LockSiteNode, transaction: string): void => {
  if (!blockedTransactions(node.state).has(transaction)) return;
  node.append({ type: "Aborted", transaction });
  endWait(node, transaction, "victim");
};

/** Replies to the transaction's waiting requests, and to any others that are now granted. */
const endWait = (
  node: LockSiteNode,
  transaction: string,
  resultType: "victim" | "released",
): void => {
  const waiters = blockedTransactions(node.state);
  replyToWaiting(node, (waiter) => waiter.transaction === transaction, resultType);
  replyToWaiting(node, (waiter) => !waiters.has(waiter.transaction), "granted");
  node.state.overdue = node.state.overdue.filter((other) => waiters.has(other));
};

const replyToWaiting = (
  node: LockSiteNode,
  matches: (waiter: WaitingRequest) => boolean,
  type: keyof (typeof deadlockDetectionSchema)["results"],
): void => {
  const { state } = node;
  for (const { request } of state.waiting.filter(matches)) {
    node.cancel(waitTimer(request));
    node.reply(request, { type });
  }
  state.waiting = state.waiting.filter((waiter) => !matches(waiter));
};
