// The options of the commands that run nodes and send requests to them. Addresses stay strings
// here, because their parser (`parse-flags.ts`) is loaded only when a command runs.
import { InvalidArgumentError } from "commander";
import {
  type CommonFlags,
  commonOptions,
  type OptionTable,
  positiveIntegerParser,
  positiveNumberParser,
} from "./command-table.ts";

export interface TlsFlags {
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
  readonly tlsRequireRoles?: boolean;
}
interface ClusterFlags extends CommonFlags, TlsFlags {
  readonly cluster?: string;
}
export interface RunFlags extends ClusterFlags {
  readonly id?: string;
  readonly peers?: string;
  readonly listen?: string;
  readonly data?: string;
  readonly initialise?: true;
  readonly insecure?: true;
  readonly metrics?: number;
}
export type StatusFlags = Pick<
  AskFlags,
  "at" | "timeout" | "json" | keyof TlsFlags | keyof CommonFlags
>;
export interface RunStoreFlags extends RunFlags {
  readonly replace?: true;
  readonly maxValue?: number;
  readonly read?: number;
  readonly write?: number;
  /** Text from `--write-back <value>`, false from `--no-write-back`, and otherwise true. */
  readonly writeBack?: boolean | string;
  readonly readRepair?: boolean | string;
}
export interface RunCommitFlags extends RunFlags {
  readonly takeOver?: number;
  readonly replace?: true;
}
export interface BackupFlags extends CommonFlags, TlsFlags {
  readonly at?: string;
  readonly data?: string;
  readonly timeout?: number;
  readonly json?: true;
}
export interface RestoreFlags
  extends CommonFlags,
    Pick<RunFlags, "id" | "peers" | "data" | "cluster"> {
  readonly machine?: string;
  readonly skip?: readonly number[];
  readonly json?: true;
}
export interface AskFlags extends ClusterFlags {
  readonly at?: string;
  readonly timeout?: number;
  readonly json?: true;
}
export interface PutFlags extends AskFlags {
  readonly read?: number;
  readonly write?: number;
}
export interface GetFlags extends PutFlags {
  readonly writeBack?: boolean;
}
export interface TransferFlags extends AskFlags {
  readonly from?: string;
  readonly to?: string;
  readonly amount?: number;
  readonly id?: string;
}
export interface OpenFlags extends AskFlags {
  readonly amount?: number;
}

const parseNatural = (text: string): number => {
  const value = Number(text.replaceAll("_", ""));
  if (text.trim() !== "" && Number.isSafeInteger(value) && value >= 0) return value;
  throw new InvalidArgumentError(`Expected a whole number from 0 to ${Number.MAX_SAFE_INTEGER}.`);
};

const parsePort = (text: string): number => {
  const value = parseNatural(text);
  if (value <= 65_535) return value;
  throw new InvalidArgumentError("Expected a port, from 0 to 65535.");
};

export const tlsOptions: OptionTable<TlsFlags> = {
  tlsCert: {
    flags: "--tls-cert <file>",
    description: "PEM certificate of this node or client; enables TLS for all connections",
  },
  tlsKey: { flags: "--tls-key <file>", description: "private key of the certificate" },
  tlsCa: {
    flags: "--tls-ca <file>",
    description: "CA certificate that all nodes and clients of the cluster trust",
  },
  tlsRequireRoles: {
    flags: "--tls-require-roles",
    description: "refuse certificates that have no role (the default)",
    negation: "let certificates that have no role do everything",
  },
};

const clusterOptions: OptionTable<ClusterFlags> = {
  cluster: {
    flags: "--cluster <name>",
    description:
      "name of the cluster, the same for all of its nodes and clients (default: quorate)",
  },
  ...tlsOptions,
  ...commonOptions,
};

export const runOptions: OptionTable<RunFlags> = {
  id: { flags: "--id <id>", description: "the id of this node, one of --peers" },
  peers: {
    flags: "--peers <list>",
    description:
      "comma-separated id=host:port of every node, including this one; the same for every node",
  },
  listen: {
    flags: "--listen <host:port>",
    description:
      "address to listen at (default: the node's address in --peers); port 0 lets the system choose",
  },
  data: {
    flags: "--data <dir>",
    description: "folder for the node's log; no other process may use it",
  },
  initialise: {
    flags: "--initialise",
    description: "create the data folder; only for a node that has never run before",
  },
  insecure: {
    flags: "--insecure",
    description:
      "serve other machines without certificates; anyone who can connect may read and change all data",
  },
  metrics: {
    flags: "--metrics <port>",
    description:
      "serve Prometheus metrics at http://127.0.0.1:<port>/metrics; port 0 lets the system choose",
    parse: parsePort,
  },
  ...clusterOptions,
};

const parseReplicaCount = positiveIntegerParser("a whole number of replicas, at least 1");
const read = {
  flags: "--read <n>",
  description: "number of replicas to read from (default: a majority)",
  parse: parseReplicaCount,
};
const write = {
  flags: "--write <n>",
  description: "number of replicas that must store a write (default: a majority)",
  parse: parseReplicaCount,
};

export const runStoreOptions: OptionTable<RunStoreFlags> = {
  read,
  write,
  writeBack: { flags: "--no-write-back", description: "the same as --write-back false" },
  readRepair: { flags: "--no-read-repair", description: "the same as --read-repair false" },
  maxValue: {
    flags: "--max-value <n>",
    description:
      "maximum value length in UTF-16 units, up to 5000000; the same for every node (default: 65536)",
    parse: positiveIntegerParser("a whole number of UTF-16 units, at least 1"),
  },
  ...runOptions,
  replace: {
    flags: "--replace",
    description:
      "start a node that lost its disk, on an empty folder; it catches up from the other nodes before it counts in quorums",
  },
};

export const runCommitOptions: OptionTable<RunCommitFlags> = {
  takeOver: {
    flags: "--take-over <n>",
    description: "the same as --takes-over-after",
    parse: parseNatural,
  },
  ...runOptions,
  replace: {
    flags: "--replace",
    description:
      "start a node that lost its disk, on an empty folder; a store starts without accounts; for the coordinator, see quorate in-doubt",
  },
};

export const askOptions: OptionTable<AskFlags> = {
  at: { flags: "--at <host:port>", description: "address of the node" },
  timeout: {
    flags: "--timeout <s>",
    description: "seconds to wait for the answer (default: 10)",
    parse: positiveNumberParser("a number of seconds above 0"),
  },
  json: { flags: "--json", description: "print the answer as one line of JSON" },
  ...clusterOptions,
};

export const statusOptions: OptionTable<StatusFlags> = {
  at: { flags: "--at <list>", description: "comma-separated host:port of the nodes" },
  timeout: askOptions.timeout,
  json: { flags: "--json", description: "print one line of JSON for each node" },
  ...tlsOptions,
  ...commonOptions,
};

export const anyNodeOption = {
  flags: "--at <list>",
  description: "comma-separated host:port of one or more nodes; the first reachable one is used",
};
const NODE_DEFAULT = "(default: as configured at the node)";
const requestRead = { ...read, description: `number of replicas to read from ${NODE_DEFAULT}` };
const requestWrite = {
  ...write,
  description: `number of replicas that must store the value ${NODE_DEFAULT}`,
};

export const putOptions: OptionTable<PutFlags> = {
  read: requestRead,
  write: requestWrite,
  ...askOptions,
  at: anyNodeOption,
};

export const getOptions: OptionTable<GetFlags> = {
  read: requestRead,
  write: requestWrite,
  writeBack: {
    flags: "--no-write-back",
    description: "do not wait until --write replicas have stored the returned value",
  },
  ...askOptions,
  at: anyNodeOption,
};

export const transferOptions: OptionTable<TransferFlags> = {
  from: { flags: "--from <store/account>", description: "the account to debit" },
  to: { flags: "--to <store/account>", description: "the account to credit" },
  amount: {
    flags: "--amount <n>",
    description: "amount in the smallest unit of money",
    parse: positiveIntegerParser("a whole number of at least 1"),
  },
  id: {
    flags: "--id <id>",
    description:
      "id of the transfer; repeating a transfer with the same id has no further effect (default: random, and printed)",
  },
  ...askOptions,
  at: { flags: "--at <host:port>", description: "address of the coordinator" },
};

export const inDoubtOptions: OptionTable<AskFlags> = { ...askOptions, at: transferOptions.at };

export const openOptions: OptionTable<OpenFlags> = {
  amount: {
    flags: "--amount <n>",
    description: "initial balance in the smallest unit of money",
    parse: parseNatural,
  },
  ...askOptions,
  at: { flags: "--at <host:port>", description: "address of the store" },
};

export const balanceOptions: OptionTable<AskFlags> = {
  ...askOptions,
  at: { flags: "--at <host:port>", description: "address of the store" },
};
