/**
 * Lock managers at several sites, which find the deadlocks that none of them sees alone. Each node has keys of its own. A transaction
 * locks keys at any nodes, and at its end releases at each of them.
 *
 * probes:   a transaction that waits sends a probe along the edges of the wait-for graph. Only transactions with lesser names pass it
 *           on, so it comes back to the greatest of a cycle, which is the victim.
 * central:  all nodes report who waits for whom to the first by name, which looks for cycles.
 * timeouts: whoever waits for a whole period is a victim, in a deadlock or not.
 *
 * A victim keeps the locks that it has, since its client must undo its work first.
 *
 * Source:     Chandy, Misra and Haas, "Distributed Deadlock Detection", ACM TOCS 1(2), 1983; Knapp, "Deadlock Detection in Distributed
 *             Databases", ACM Computing Surveys 19(4), 1987.
 * Spec:       specs/transactions/deadlock-detection.ts.
 * Simplified: Nobody knows where a transaction waits, so a probe goes to all nodes. Locks do not expire.
 */
import { dictionary, interval, name, natural, node as nodeName, z } from "../kit/fields.ts";
import { type Node, protocol, type RequestId } from "../kit/protocol.ts";
import { schema } from "../kit/schema.ts";
import { type LockTable, lockManager, onKey, type Wait } from "./lock-manager.ts";

const transaction = name().describe(
  "a name that is not used again; the greatest in a deadlock is its victim",
);
const lockRequest = {
  transaction,
  key: name(1_024),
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
      .describe("probes, central or timeouts"),
    period: interval(500, 1_000).describe("milliseconds between two searches for deadlocks"),
    patience: interval(5_000, 5_000).describe("milliseconds after which lock answers `waiting`"),
  },
  messages: {
    /** `from` waits for `to`, directly or through others. It waits at `site`. */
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
    /** The transaction keeps its place in line. It must ask again, or release. */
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
  // On disk.
  locks: LockTable;
  victims: string[];
  // Lost in a crash.
  waiting: WaitingRequest[];
  /** Probes that were passed on in this period: each once, however many ways lead here. */
  passed: Record<string, true>;
  reports: Record<string, Wait[]>;
  /** Who has waited since the last search. */
  overdue: string[];
}
type LockSiteNode = Node<typeof deadlockDetectionSchema, DeadlockDetectionState>;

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
        state.victims = state.victims.filter((one) => one !== transaction);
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
        for (const wait of lockManager.waits(node.state.locks).filter((one) => one.from === to)) {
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
    standing: (state) => ({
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

/** The transaction waits no more, and those behind it may have their locks. */
const endWait = (node: LockSiteNode, transaction: string, how: "victim" | "released"): void => {
  const waiters = blockedTransactions(node.state);
  replyToWaiting(node, (one) => one.transaction === transaction, how);
  replyToWaiting(node, (one) => !waiters.has(one.transaction), "granted");
  node.state.overdue = node.state.overdue.filter((one) => waiters.has(one));
};

const replyToWaiting = (
  node: LockSiteNode,
  isMeant: (one: WaitingRequest) => boolean,
  type: keyof (typeof deadlockDetectionSchema)["results"],
): void => {
  const { state } = node;
  for (const { request } of state.waiting.filter(isMeant)) {
    node.cancel(waitTimer(request));
    node.reply(request, { type });
  }
  state.waiting = state.waiting.filter((one) => !isMeant(one));
};
