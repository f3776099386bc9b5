// Declares `quorate backup` and `quorate restore`.
import {
  type CommandRow,
  commonOptions,
  type LoadModule,
  positiveIntegerParser,
  positiveNumberParser,
} from "./command-table.ts";
import { type BackupFlags, type RestoreFlags, runOptions, tlsOptions } from "./node-options.ts";

const json = { flags: "--json", description: "describe the backup as one line of JSON" };

const parseIndex = positiveIntegerParser("the indexes of log entries, such as 12 or 12,15");

export const backupRow: CommandRow<BackupFlags> = {
  usage: "backup <file>",
  description: "copy the data of a running cluster, or of one stopped node, into a new file",
  helpText: `Works with raft, lock-service, commit-coordinator, database, multi-paxos, zab, primary-backup and
leader-follower. A running cluster keeps serving, and needs a majority. With TLS, the certificate
must be that of an admin or a node.

Examples:
  quorate backup monday.backup --at 127.0.0.1:7001,127.0.0.1:7002
  quorate backup survivor.backup --data data/a

Exit status:
  0  the backup is on disk
  2  it failed, and no file was written`,
  options: {
    at: {
      flags: "--at <list>",
      description: "comma-separated host:port of one or more running nodes",
    },
    data: { flags: "--data <dir>", description: "folder of a stopped node, in place of --at" },
    timeout: {
      flags: "--timeout <s>",
      description: "seconds to look for a leader (default: 10)",
      parse: positiveNumberParser("a number of seconds above 0"),
    },
    json,
    ...tlsOptions,
    ...commonOptions,
  },
  load: async () => (await import("./run-backup.ts")).runBackup,
};

export const createRestoreRow = (loadModule: LoadModule): CommandRow<RestoreFlags> => ({
  usage: "restore <file...>",
  description: "create the folder of one node of a new cluster from a backup",
  helpText: `Run it for each new node, with the same files and the same --peers. Then start each node with
\`quorate run\`, without --initialise. The nodes of the old cluster cannot join the new one.
Given the backups of several surviving nodes, it restores the most recent data that they hold.

Examples:
  P=x=127.0.0.1:7011,y=127.0.0.1:7012,z=127.0.0.1:7013
  quorate restore monday.backup --id x --peers $P --data data/x
  quorate run raft --id x --peers $P --data data/x

Exit status:
  0  the folder is ready
  2  it failed, for example because the backup is damaged; nothing was overwritten`,
  options: {
    id: runOptions.id,
    peers: runOptions.peers,
    data: { flags: "--data <dir>", description: "the node's folder, which must be new or empty" },
    cluster: runOptions.cluster,
    machine: {
      flags: "--machine <file>",
      description: "the module that exports the state machine, if the cluster ran your own",
    },
    skip: {
      flags: "--skip <list>",
      description:
        "comma-separated indexes of log entries whose commands throw, to leave those out",
      parse: (text, before = []) => [...before, ...text.split(",").map(parseIndex)],
    },
    json,
    ...commonOptions,
  },
  load: async () => {
    const { runRestore } = await import("./run-backup.ts");
    return (args, flags) => runRestore(args, flags, loadModule);
  },
});
