// The commands that run protocols as processes, and those that ask them.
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

const RUN_HELP = `One line on stdout says that the node is ready, and its address. Messages go to stderr. Ctrl-C or SIGTERM stops the node
cleanly. After a crash, including kill -9, start it again with the same command without --initialise: nothing that was
answered is lost. Without --tls-cert, --tls-key and --tls-ca nothing is encrypted, and whoever reaches the node can read and
change everything: then use it only on loopback or a private network.

Exit status:
  0    the node was stopped
  2    it could not start or continue; stderr says why, for example: the address is in use, the folder has no log or
       that of another node, another process uses the folder, the disk failed
  130  it was interrupted twice`;

export const runStore: CommandRow<RunStoreFlags> = {
  usage: "quorum-store",
  description: "a replicated key-value store: every node stores all keys and answers clients",
  helpText: `A get returns the latest put if --read plus --write is greater than the number of nodes, which is true of majorities.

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
  description: "show how running nodes are: role, peers, log, disk and requests",
  helpText: `It works for every protocol that \`quorate run\` knows. "behind" is by how many entries a peer lacks what this node has, as far as
the node knows; "waiting" and "dropped" are messages to the peer.

Examples:
  quorate status --at 127.0.0.1:7001
  quorate status --at 127.0.0.1:7001,127.0.0.1:7002 --json | jq '{node, role}'

Exit status:
  0  all nodes have answered
  3  some have not
  2  an error in the call`,
  options: statusOptions,
  load: async () => (await import("./status.ts")).statusCommand,
};

export const put: CommandRow<PutFlags> = {
  usage: "put <key> <value>",
  description: "write to a quorum-store",
  helpText: `If the connection is lost, the same node is asked again. It recognises the request, also after a restart, and writes the
value only once. A value is text of up to 65536 UTF-16 units, unless the nodes run with another --max-value.

Examples:
  quorate put colour blue --at 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003

Exit status:
  0  the value is written
  1  the value is not written: the request was refused, or too few replicas answered
  3  unknown: the value may be written now or later; check with get, or put again
  2  an error in the call`,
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
  2  an error in the call`,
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
  1  aborted or refused: no money was moved, and none will be; to try again use another --id
  3  no answer: repeat the command with the same --id, which moves the money only once. If that --id is too old to be known,
     look at the accounts
  2  an error in the call`,
  options: transferOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).transferCommand,
};

const ACCOUNT_STATUS = `Exit status:
  0  done
  1  refused, or the account is in an undecided transfer
  3  no answer: repeat the command, which does nothing twice
  2  an error in the call`;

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
  1  refused, or the coordinator has not heard all stores yet
  3  no answer: repeat the command, which does nothing twice
  2  an error in the call`;

export const listInDoubt: CommandRow<AskFlags> = {
  usage: "list",
  description: "list the transactions whose outcome no store knows, and say how new ids must begin",
  helpText: `Examples:
  quorate in-doubt list --at 127.0.0.1:7101

${IN_DOUBT_STATUS}`,
  options: inDoubtOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).listInDoubtCommand,
};

export const resolveInDoubt: CommandRow<AskFlags> = {
  usage: "resolve <transaction> <outcome>",
  description: "commit or abort one of them, for good",
  helpText: `The old coordinator must have stopped. Commit if the client was told "committed", or if a store that was lost too had committed.
Otherwise abort.

Examples:
  quorate in-doubt resolve 1.7 abort --at 127.0.0.1:7101

${IN_DOUBT_STATUS}`,
  options: inDoubtOptions,
  load: async () => (await import("./two-phase-commit-client.ts")).resolveInDoubtCommand,
};
