// The options of the commands that run protocols and ask them. Addresses stay text here: what reads them is loaded with the command.
import { InvalidArgumentError } from "commander";
import { type CommonFlags, common, type OptionTable, positive, whole } from "./command-table.ts";

export interface TlsFlags {
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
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

const natural = (text: string): number => {
  const value = Number(text.replaceAll("_", ""));
  if (text.trim() !== "" && Number.isSafeInteger(value) && value >= 0) return value;
  throw new InvalidArgumentError(`Expected a whole number from 0 to ${Number.MAX_SAFE_INTEGER}.`);
};

const port = (text: string): number => {
  const value = natural(text);
  if (value <= 65_535) return value;
  throw new InvalidArgumentError("Expected a port, from 0 to 65535.");
};

const tls: OptionTable<TlsFlags> = {
  tlsCert: {
    flags: "--tls-cert <file>",
    says: "certificate of this node or client, in PEM; with it all connections use TLS",
  },
  tlsKey: { flags: "--tls-key <file>", says: "its key" },
  tlsCa: {
    flags: "--tls-ca <file>",
    says: "certificate of the authority that all nodes and clients of the cluster share",
  },
};

const cluster: OptionTable<ClusterFlags> = {
  cluster: {
    flags: "--cluster <name>",
    says: "name of the cluster, the same for all of its nodes and clients (default: quorate)",
  },
  ...tls,
  ...common,
};

export const runOptions: OptionTable<RunFlags> = {
  id: { flags: "--id <id>", says: "the id of this node, one of --peers" },
  peers: {
    flags: "--peers <list>",
    says: "comma-separated id=host:port of every node, including this one; the same for every node",
  },
  listen: {
    flags: "--listen <host:port>",
    says: "address to listen at (default: the node's address in --peers); port 0 lets the system choose",
  },
  data: { flags: "--data <dir>", says: "folder of the node's log; no other process may use it" },
  initialise: {
    flags: "--initialise",
    says: "create the folder; only for a node that has never run before",
  },
  metrics: {
    flags: "--metrics <port>",
    says: "serve Prometheus metrics at http://127.0.0.1:<port>/metrics; port 0 lets the system choose",
    parse: port,
  },
  ...cluster,
};

const replicas = whole("a whole number of replicas, at least 1");
const read = {
  flags: "--read <n>",
  says: "number of replicas to read from (default: a majority)",
  parse: replicas,
};
const write = {
  flags: "--write <n>",
  says: "number of replicas that must store a write (default: a majority)",
  parse: replicas,
};

export const runStoreOptions: OptionTable<RunStoreFlags> = {
  read,
  write,
  writeBack: { flags: "--no-write-back", says: "the same as --write-back false" },
  readRepair: { flags: "--no-read-repair", says: "the same as --read-repair false" },
  maxValue: {
    flags: "--max-value <n>",
    says: "the longest value, in UTF-16 units, up to 5000000; the same for every node (default: 65536)",
    parse: whole("a whole number of UTF-16 units, at least 1"),
  },
  ...runOptions,
  replace: {
    flags: "--replace",
    says: "create the folder anew for a node that lost its disk; it catches up from all other nodes before it counts",
  },
};

export const runCommitOptions: OptionTable<RunCommitFlags> = {
  takeOver: {
    flags: "--take-over <n>",
    says: "the same as --takes-over-after",
    parse: natural,
  },
  ...runOptions,
  replace: {
    flags: "--replace",
    says: "start a node whose disk was lost, on an empty folder: a store has no accounts then; for the coordinator see quorate in-doubt",
  },
};

export const askOptions: OptionTable<AskFlags> = {
  at: { flags: "--at <host:port>", says: "address of the node to ask" },
  timeout: {
    flags: "--timeout <s>",
    says: "seconds to wait for the answer (default: 10)",
    parse: positive("a number of seconds above 0"),
  },
  json: { flags: "--json", says: "print the answer as one line of JSON" },
  ...cluster,
};

export const statusOptions: OptionTable<StatusFlags> = {
  at: { flags: "--at <list>", says: "comma-separated host:port of the nodes" },
  timeout: askOptions.timeout,
  json: { flags: "--json", says: "print one line of JSON for each node" },
  ...tls,
  ...common,
};

export const anyNode = {
  flags: "--at <list>",
  says: "comma-separated host:port of one or more nodes; the first that is up is asked",
};
const asConfigured = "(default: as configured at the node)";
const readOnce = { ...read, says: `number of replicas to read from ${asConfigured}` };
const writeOnce = {
  ...write,
  says: `number of replicas that must store the value ${asConfigured}`,
};

export const putOptions: OptionTable<PutFlags> = {
  read: readOnce,
  write: writeOnce,
  ...askOptions,
  at: anyNode,
};

export const getOptions: OptionTable<GetFlags> = {
  read: readOnce,
  write: writeOnce,
  writeBack: {
    flags: "--no-write-back",
    says: "do not wait until --write replicas have stored the returned value",
  },
  ...askOptions,
  at: anyNode,
};

export const transferOptions: OptionTable<TransferFlags> = {
  from: { flags: "--from <store/account>", says: "the account that pays" },
  to: { flags: "--to <store/account>", says: "the account that is paid" },
  amount: {
    flags: "--amount <n>",
    says: "amount in the smallest unit of money",
    parse: whole("a whole number of at least 1"),
  },
  id: {
    flags: "--id <id>",
    says: "name of the transfer; a repeated transfer with the same name is done only once (default: random, and printed)",
  },
  ...askOptions,
  at: { flags: "--at <host:port>", says: "the coordinator" },
};

export const inDoubtOptions: OptionTable<AskFlags> = { ...askOptions, at: transferOptions.at };

export const openOptions: OptionTable<OpenFlags> = {
  amount: {
    flags: "--amount <n>",
    says: "initial balance in the smallest unit of money",
    parse: natural,
  },
  ...askOptions,
  at: { flags: "--at <host:port>", says: "the store" },
};

export const balanceOptions: OptionTable<AskFlags> = {
  ...askOptions,
  at: { flags: "--at <host:port>", says: "the store" },
};
