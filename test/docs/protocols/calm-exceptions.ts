// For each plan: the exceptions that its option `calm` declares, as its protocol's page states them.
// The index of the protocols says once that a request to a log may queue behind earlier ones.

const VOTES = [
  "A vote waits for those of the other sites.",
  "A transaction may abort if a site votes no.",
  "It may also abort, or end only after timeouts, if a site is down, or the votes are more than 50 ms apart.",
];

export const CALM_EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  "byzantine-broadcast": [],
  "cas-paxos": [
    "Requests that race for a key may back off, and may end as `unknown`.",
    "A lone request backs off once if a fault has left its node with a higher `Prepare` but no `Accept`, because that looks like a race.",
  ],
  database: [
    "A `wait` may take as long as it asks for.",
    "Conflicts and deadlocks count as answers.",
  ],
  "deadlock-detection": ["A `lock` that is blocked waits, and may end as `waiting` or `victim`."],
  gossip: [],
  "hash-partitioning": [
    "Redirections count as answers.",
    "A request may get `moving` while its slot moves.",
    "A write to a full key is refused.",
  ],
  "lamport-mutex": [
    "An `acquire` waits while another owner has the lock, and may then end as `waiting`.",
  ],
  "leader-follower": [
    "Without a leader, commands wait for a `promote`.",
    "A `promote` waits once for the replicas that are down.",
    "A replica that needs a snapshot answers only after loading it.",
    "The read concerns `majority` and `linearizable` are refused unless writes reach a majority.",
  ],
  "lock-service": ["`held` and `lost` count as answers."],
  "multi-leader": [],
  "multi-paxos": [],
  paxos: ["Proposers that race for a name may back off.", "A `learn` may get `undecided`."],
  "paxos-commit": VOTES,
  "primary-backup": [],
  "quorum-store": [
    "A request that needs more replicas than are up may time out.",
    "A node at its limit of operations answers `unavailable`.",
    "A request that meets the claim of a `cas` backs off, and gets `unavailable` if a race uses up its attempts.",
    "A write may end as `unknown` if it races with a `cas` on its key, or if its first phase misses the promise of a failed one.",
    "A listing may take a round trip for each key.",
  ],
  raft: [
    "A node may turn clients away, and miss its leader, from its removal until it has joined again.",
    "Changes of members take turns, and adding a node waits until it is up and has caught up.",
    "A change or a transfer is refused if it is invalid or meets another transfer.",
    "While a member is down, it may also be refused, or take an election timeout.",
    "Requests wait while the target of a transfer is far behind.",
    "That transfer may expire.",
  ],
  "sloppy-quorum": [
    "A request waits for the nodes that are down, if the replicas that are up cannot meet its level.",
    "It ends as `unknown` if stand-ins cannot meet it either.",
  ],
  "three-phase-commit": [...VOTES, "The timer `silence` may fire while a site is down."],
  "two-phase-commit": [
    "A request may back off, or get `locked`, while a transaction uses one of its accounts.",
    "A coordinator at its limit of transactions answers `unavailable`.",
    "Invalid requests are refused, and a transfer aborts if the accounts do not allow it, or a store cannot do its work.",
    "A repeated transfer may get its earlier abort again.",
  ],
  zab: ["The leader's election timer fires, to check that it still has a quorum."],
};
