/**
 * A lock service for a shared disk: one client at a time reads the disk and writes it back. The service grants the lock as a
 * lease that expires, so a crashed client cannot block the others forever.
 *
 * A paused client does not notice that its lease has expired. When it resumes, it still believes that it holds the lock, and
 * its write may arrive after another client's. So each lease has a fencing token, one greater than the last, and the disk
 * rejects any request whose token is smaller than one it has already seen.
 *
 * Source:     Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency", SOSP 1989;
 *             Burrows, "The Chubby Lock Service for Loosely-Coupled Distributed Systems", OSDI 2006, section 2.4 (sequencers);
 *             Kleppmann, "How to Do Distributed Locking", 2016, for the name and the example.
 * Simplified: The service itself does not fail. A message is sent and received in one step, and a pause before that step models
 *             any delay. A lease may expire at any time, which covers all clock behavior. Each client requests the lock once.
 */
import {
  forEach,
  type Id,
  ids,
  leadsTo,
  mapOf,
  oneOf,
  optional,
  type Read,
  range,
  record,
  spec,
} from "../../language/index.ts";

export interface LockService {
  readonly clients: number;
  /** Whether the disk checks fencing tokens. */
  readonly fencing: boolean;
}

export const lockService = ({ clients, fencing }: LockService) => {
  const Client = ids("client", clients);
  type C = Id<"client">;
  /** Tokens number the leases, starting at 1. */
  const Token = range(0, clients);

  const state = {
    service: record({ holder: optional(Client), token: Token }),
    client: mapOf(
      Client,
      record({
        /** The client's own view. It does not notice when its lease expires. */
        state: oneOf("idle", "waiting", "holding", "done"),
        token: Token,
        /** The version that the client read from the disk. */
        read: optional(Token),
      }),
    ),
    disk: record({
      /** The highest token that the disk has seen. */
      seen: Token,
      /** The disk's content, represented by the token of the last writer. */
      version: Token,
    }),
  };
  type State = Read<typeof state>;

  const isAccepted = (s: State, { c }: { readonly c: C }) => !fencing || s.client[c].token >= s.disk.seen;

  return spec({
    name: "lock-service",

    state,

    symmetric: [Client],

    init: {
      service: { holder: null, token: 0 },
      client: { state: "idle", token: 0, read: null },
      disk: { seen: 0, version: 0 },
    },

    actions: {
      ask: {
        params: { c: Client },
        by: "c",
        guard: (s, { c }) => s.client[c].state === "idle",
        effect: (s, { c }) => {
          s.client[c].state = "waiting";
        },
      },

      grant: {
        params: { c: Client },
        guard: {
          waiting: (s, { c }) => s.client[c].state === "waiting",
          free: (s) => s.service.holder === null,
        },
        effect: (s, { c }) => {
          s.service.token++;
          s.service.holder = c;
          s.client[c].state = "holding";
          s.client[c].token = s.service.token;
        },
      },

      /** The lease expires, regardless of what the holder is doing. */
      leaseEnds: {
        role: "timeout",
        guard: (s) => s.service.holder !== null,
        effect: (s) => {
          s.service.holder = null;
        },
      },

      /**
       * A read also presents the token. Otherwise an earlier holder could still write between this read and the following
       * write.
       */
      read: {
        params: { c: Client },
        by: "c",
        guard: {
          holding: (s, { c }) => s.client[c].state === "holding" && s.client[c].read === null,
          accepted: isAccepted,
        },
        effect: (s, { c }) => {
          s.client[c].read = s.disk.version;
          s.disk.seen = Math.max(s.disk.seen, s.client[c].token);
        },
      },

      write: {
        params: { c: Client },
        by: "c",
        guard: {
          holding: (s, { c }) => s.client[c].state === "holding" && s.client[c].read !== null,
          accepted: isAccepted,
        },
        effect: (s, { c }) => {
          s.disk.version = s.client[c].token;
          s.disk.seen = Math.max(s.disk.seen, s.client[c].token);
          s.client[c].state = "done";
          if (s.service.holder === c) s.service.holder = null;
        },
      },

      /** The disk rejects the client's token, which tells the client that its lease has expired. */
      giveUp: {
        when: fencing,
        params: { c: Client },
        by: "c",
        guard: (s, { c }) => s.client[c].state === "holding" && !isAccepted(s, { c }),
        effect: (s, { c }) => {
          s.client[c].state = "done";
        },
      },
    },

    invariants: {
      /** No two leases have the same token. */
      tokensDiffer: (s) =>
        Client.every((c) =>
          Client.every((other) => c === other || s.client[c].token === 0 || s.client[c].token !== s.client[other].token),
        ),
    },

    steps: {
      /** The service gives the lock to another client only after the current lease has expired or was released. */
      oneLease: (before, after) =>
        before.service.holder === null || after.service.holder === null || after.service.holder === before.service.holder,

      /** The disk accepts a client's write only if no other client has written since that client's read. */
      nobodyBetween: (before, _after, { name, args }) => name !== "write" || before.client[args.c].read === before.disk.version,
    },

    // A client that holds the lock need not make progress, since it may have crashed.
    fairness: { grant: { strong: ["c"] }, leaseEnds: "weak" },

    liveness: {
      /** Every client that waits for the lock eventually gets it. */
      granted: forEach(Client, (c) =>
        leadsTo(
          (s: State) => s.client[c].state === "waiting",
          (s: State) => s.client[c].state === "holding",
        ),
      ),
    },

    witnesses: {
      /** Every client finishes, and the disk has the write of the last holder. */
      allWrite: (s) => s.disk.version === clients && Client.every((c) => s.client[c].state === "done"),

      /** Two clients believe that they hold the lock. */
      twoHolders: (s) => Client.count((c) => s.client[c].state === "holding") > 1,
    },

    terminal: (s) => Client.every((c) => s.client[c].state === "done"),
  });
};
