// Which proved properties state the four classic guarantees. The manual's table of proofs shows this.

export const GUARANTEE_NAMES = ["agreement", "validity", "atomicity", "quorum overlap"] as const;

/** A guarantee is missing if the protocol does not make it, and has no properties if it is unproved. */
type Guarantees = Partial<Record<(typeof GUARANTEE_NAMES)[number], readonly string[]>>;

const validity = ["validity", "commandIsLogged"];

export const GUARANTEES: Readonly<Record<string, Guarantees>> = {
  "two-phase-commit-recovery": {
    agreement: ["atomicity"],
    validity: ["commitNeedsEveryVote"],
    atomicity: ["atomicity", "neverUndone", "forgetsAfterAcknowledgements"],
  },
  "three-phase-commit-recovery": {
    agreement: ["consistent"],
    validity: ["commitNeedsEveryVote"],
    atomicity: ["consistent", "decisionIsFinal"],
  },
  "transaction-commit": {
    agreement: ["consistent"],
    validity: ["commitIsUnanimous"],
    atomicity: ["consistent", "stable"],
  },
  "paxos-commit": {
    agreement: ["consistent"],
    validity: ["transactionCommit"],
    atomicity: ["transactionCommit"],
    "quorum overlap": ["consistent"],
  },
  "paxos-roles": {
    agreement: ["sameLearned", "consensus"],
    validity: ["validity"],
    "quorum overlap": ["consensus"],
  },
  "multi-paxos-on-disk": {
    agreement: ["logAgreement", "replicatedLog"],
    validity,
    "quorum overlap": ["logAgreement"],
  },
  "raft-disk": {
    agreement: ["stateMachineSafety", "commitsAreFinal"],
    validity,
    "quorum overlap": ["leaderCompleteness"],
  },
  "zab-on-disk": {
    agreement: ["totalOrder", "commitsAreFinal"],
    validity,
    "quorum overlap": ["leaderHasCommitted"],
  },
  "primary-backup-on-disk": { agreement: ["singleCopy", "replicatedLog"], validity },
  "cas-paxos-open": {
    agreement: ["answeredTakeEffect"],
    validity: ["resultsFollowOrder"],
    atomicity: ["chainIsUnbroken"],
    "quorum overlap": ["orderRespectsTime"],
  },
  "byzantine-broadcast": {
    agreement: ["agreement"],
    validity: ["integrity"],
    "quorum overlap": ["agreement"],
  },
  "quorum-cas": {
    validity: ["repliesHaveCopy", "valuesFollowRequests", "requestsAreKept", "copiesAreKept"],
    atomicity: ["swapsAreAtomic", "swapsWinOnce"],
    "quorum overlap": ["realTimeOrder"],
  },
  "multi-leader-async": { validity: ["readsReturnSurvivors"] },
  "leader-follower-epochs": {
    agreement: ["appliedAgree", "commitsAreFinal"],
    validity,
    "quorum overlap": ["committedSurvives"],
  },
  "hinted-handoff": { validity: [], "quorum overlap": ["realTimeOrder", "repliesEndStoring"] },
  "slot-migration": { validity: ["readsReturnLatest"] },
  "lamport-mutex": {},
  gossip: { validity: ["nothingInvented"] },
  "quorum-register": { validity: [], "quorum overlap": ["readsSeeAcknowledged"] },
};
