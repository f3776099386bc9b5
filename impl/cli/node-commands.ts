// Declares `quorate status` and the commands of the quorum store and two-phase commit.
import type { CommandRow } from "./command-table.ts";
import {
  type AskFlags,
  balanceOptions,
  type GetFlags,
  getOptions,
  inDoubtOptions,
  type OpenFlags,
  openOptions,
  type PutFlags,
  putOptions,
  type RunCommitFlags,
  type RunStoreFlags,
  runCommitOptions,
  runStoreOptions,
  type StatusFlags,
  statusOptions,
  type TransferFlags,
  transferOptions,
} from "./node-options.ts";

const RUN_HELP = `When the node is ready, it prints one line with its address to stdout. It logs to stderr. Ctrl-C or
SIGTERM stops it cleanly. After a crash, including kill -9, run the same command without
--initialise; no acknowledged request is lost.

Without --tls-cert, --tls-key and --tls-ca, traffic is not encrypted, and anyone who can reach the
node can read and change everything. In that case use only loopback or a private network.

Exit status:
  0    the node was stopped
  2    the node could not start or continue, and stderr says why. For example: the address is in
       use, the folder has no log or another node's log, another process uses the folder, or the
       disk failed
  130  the node was interrupted twice`;

export const runStore: CommandRow<RunStoreFlags> = {
  usage: "quorum-store",
  description: "a replicated key-value store: every node stores all keys and answers clients",
  helpText: `A get returns the latest put if --read plus --write is greater than the number of nodes. This holds
for the default, which is a majority for both.

Examples:
  P=a=127.0.0.1:7001,b=127.0.0.1:7002,c=127.0.0.1:7003
  quorate run quorum-store --id a --peers $P --data data/a --initialise
  quorate run quorum-store --id b --peers $P --data data/b --initialise
  quorate run quorum-store --id c --peers $P --data data/c --initialise

If the disk of b is lost:
  quorate run quorum-store --id b --peers $P --data data/b-2 --replace

${RUN_HELP}`,
  options: runStoreOptions,
  fields: async () => (await import("./run-quorum-store.ts")).storeFields,
  load: async () => (await import("./run-quorum-store.ts")).runQuorumStore,
};

export const runCommit: CommandRow<RunCommitFlags> = {
  usage: "two-phase-commit",
  description: "stores with accounts, and a coordinator that moves money between them",
  helpText: `Examples:
  P=bank=127.0.0.1:7101,east=127.0.0.1:7102,west=127.0.0.1:7103
  quorate run two-phase-commit --id bank --coordinator bank --peers $P --data data/bank --initialise
  quorate run two-phase-commit --id east --coordinator bank --peers $P --data data/east --initialise
  quorate run two-phase-commit --id west --coordinator bank --peers $P --data data/west --initialise

${RUN_HELP}`,
  options: runCommitOptions,
  fields: async () => (await import("./run-two-phase-commit.ts")).commitFields,
  load: async () => (await import("./run-two-phase-commit.ts")).runTwoPhaseCommit,
};

export const status: CommandRow<StatusFlags> = {
  usage: "status",
  description: "show the status of running nodes: role, peers, log, disk and requests",
  helpText: `Works with every protocol of \`quorate run\`. "behind" is the number of this node's entries that a peer
is missing, as far as the node knows. "waiting" and "dropped" count messages to the peer.

Examples:
  quorate status --at 127.0.0.1:7001
  quorate status --at 127.0.0.1:7001,127.0.0.1:7002 --json | jq '{node, role}'

Exit status:
  0  all nodes answered
  3  at least one node did not answer
  2  usage error`,
  options: statusOptions,
  load: async () => (await import("./status.ts")).statusCommand,
};

export const put: CommandRow<PutFlags> = {
  usage: "put <key> <value>",
  description: "write to a quorum-store",
  helpText: `If the connection is lost, the request is retried at the same node. The node recognises it, even
after a restart, and writes the value only once. A value is text of up to 65536 UTF-16 units,
unless the nodes run with another --max-value.

Examples:
  quorate put colour blue --at 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003

Exit status:
  0  the value was written
  1  the value was not written: the request was refused, or too few replicas answered
  3  outcome unknown: the value may be written now or later; check with get, or put again
  2  usage error`,
  options: putOptions,
  load: async () => (await import("./quorum-store-client.ts")).putCommand,
};

export const get: CommandRow<GetFlags> = {
  usage: "get <key>",
  description: "read from a quorum-store",
  helpText: `Examples:
  quorate get colour --at 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
  quorate get colour --at 127.0.0.1:7001 --json | jq .version

Exit status:
  0  the value is on stdout
  1  the key has no value, or the request was refused
  3  no answer: no node could be reached, or too few replicas answered in time
  2  usage error`,
  options: getOptions,
  load: async () => (await import("./quorum-store-client.ts")).getCommand,
};

export const transfer: CommandRow<TransferFlags> = {
  usage: "transfer",
  description: "move money between accounts of stores that run two-phase-commit",
  helpText: `Examples:
  quorate transfer --at 127.0.0.1:7101 --from east/alice --to west/bob --amount 30 --id rent-2031-05

Exit status:
  0  committed: the money was moved
  1  aborted or refused: no money was moved, and none will be; to try again, use another --id
  3  no answer: repeat the command with the same --id, which moves the money only once. If the
     coordinator no longer remembers that --id, check the balances
  2  usage error`,
  options: transferOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).transferCommand,
};

const ACCOUNT_STATUS = `Exit status:
  0  done
  1  refused, or the account is in an undecided transfer
  3  no answer: it is safe to repeat the command
  2  usage error`;

export const openAccount: CommandRow<OpenFlags> = {
  usage: "open <account>",
  description: "open an account of a store that runs two-phase-commit",
  helpText: `Examples:
  quorate account open alice --amount 100 --at 127.0.0.1:7102

${ACCOUNT_STATUS}`,
  options: openOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).openCommand,
};

export const balance: CommandRow<AskFlags> = {
  usage: "balance <account>",
  description: "print the balance of an account",
  helpText: `Examples:
  quorate account balance alice --at 127.0.0.1:7102

${ACCOUNT_STATUS}`,
  options: balanceOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).balanceCommand,
};

const IN_DOUBT_STATUS = `Exit status:
  0  done
  1  refused, or the coordinator has not heard from all stores yet
  3  no answer: it is safe to repeat the command
  2  usage error`;

export const listInDoubt: CommandRow<AskFlags> = {
  usage: "list",
  description: "list the transactions whose outcome no store knows, and the prefix for new ids",
  helpText: `Examples:
  quorate in-doubt list --at 127.0.0.1:7101

${IN_DOUBT_STATUS}`,
  options: inDoubtOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).listInDoubtCommand,
};

export const resolveInDoubt: CommandRow<AskFlags> = {
  usage: "resolve <transaction> <outcome>",
  description: "commit or abort an in-doubt transaction; this cannot be undone",
  helpText: `The old coordinator must have stopped. Commit if the client was told "committed", or if a store that
was also lost had committed. Otherwise abort.

Examples:
  quorate in-doubt resolve 1.7 abort --at 127.0.0.1:7101

${IN_DOUBT_STATUS}`,
  options: inDoubtOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).resolveInDoubtCommand,
};
