// Runs `quorate backup` and `quorate restore`. Both find the protocol by the name in the data.
import { SpecError } from "../../specs/language/spec-error.ts";
import { restore, takeBackup } from "../kit/backup.ts";
import { ReplicaError } from "../kit/machine/replica.ts";
import type { Protocol } from "../kit/protocol.ts";
import type { Schema } from "../kit/schema.ts";
import type { AnyStateMachine } from "../kit/state-machine.ts";
import { readBackupHeader } from "../runtime/backup/backup-file.ts";
import { BackupError } from "../runtime/backup-error.ts";
import { describeNoBackups } from "../runtime/server/serve-backup.ts";
import { LogError } from "../runtime/wal/log-error.ts";
import { keyValue } from "../storage/key-value/key-value.ts";
import type { LoadModule } from "./command-table.ts";
import { kitProtocols, loadStateMachine } from "./kit-protocols.ts";
import type { BackupFlags, RestoreFlags } from "./node-options.ts";
import { printToStderr } from "./output.ts";
import {
  DEFAULT_CLUSTER,
  loadTlsFiles,
  parseAddressFlag,
  parseMembers,
  requireFlag,
} from "./parse-flags.ts";
import { EXIT_DONE, printResult } from "./request.ts";

type AnyProtocol = Protocol<Schema, unknown>;

export const runBackup = async ([file]: readonly string[], flags: BackupFlags): Promise<number> => {
  const { data, timeout = 10 } = flags;
  if ((flags.at === undefined) === (data === undefined))
    throw new SpecError(
      "pass either --at 127.0.0.1:7001, for a running cluster, or --data data/a, for a stopped node",
    );
  const at = flags.at?.split(",").map((address) => parseAddressFlag("--at", address.trim()));
  const options = { file, at, data, tls: loadTlsFiles(flags), timeoutMs: timeout * 1000 };
  const result = await withPlainErrors(() =>
    takeBackup(options, async (name) => {
      // A running node has already said that it has backups.
      if (data === undefined) return undefined;
      return (await findProtocol(name, keyValue)).protocol;
    }),
  );
  if (result.warning !== undefined) printToStderr(`quorate: WARNING: ${result.warning}\n`);
  const text = `wrote ${file}: ${result.protocol}, from node ${result.node}, ${result.bytes} bytes`;
  return printResult(EXIT_DONE, text, result, flags);
};

export const runRestore = async (
  files: readonly string[],
  flags: RestoreFlags,
  loadModule: LoadModule,
): Promise<number> => {
  requireFlag(flags.peers, "--peers a=127.0.0.1:7001,b=127.0.0.1:7002");
  const { self: id, peers } = parseMembers(flags);
  const data = requireFlag(flags.data, `--data data/${id}`);
  return withPlainErrors(async () => {
    const [file] = files;
    const header = await readBackupHeader(file);
    const machine = await loadStateMachine(flags.machine, loadModule);
    const { command, protocol } = await findProtocol(header.protocol, machine);
    if (protocol.name !== header.protocol)
      throw new SpecError(
        `${file} holds ${header.protocol}, not ${protocol.name}; pass --machine with the module that exports its state machine`,
      );
    const cluster = flags.cluster ?? DEFAULT_CLUSTER;
    const { skip } = flags;
    const result = await restore(protocol, { file: files, id, peers, data, cluster, skip });
    if (result.warning !== undefined) printToStderr(`quorate: WARNING: ${result.warning}\n`);
    const text =
      `restored ${result.entries} entries of ${result.protocol} into ${data}, from the backup of ${result.time} (${result.files.join(", ")}; term ${result.term})\n` +
      `start the node with \`quorate run ${command}\` and the same options, without --initialise`;
    return printResult(EXIT_DONE, text, result, flags);
  });
};

/**
 * Finds the protocol of `quorate run` that has this name. The name of a replicated log ends with
 * that of its state machine, so the result may have the right log and another machine.
 */
const findProtocol = async (
  name: string,
  machine: AnyStateMachine,
): Promise<{ readonly command: string; readonly protocol: AnyProtocol }> => {
  const commands = Object.keys(kitProtocols);
  const log = commands.find((command) => name.startsWith(`${command}-`));
  const service = commands.find((command) => name === command || name === `raft-${command}`);
  // A user's own machine may have the name of a service.
  const command = log !== undefined && name === `${log}-${machine.name}` ? log : (service ?? log);
  if (command !== undefined) {
    const protocol = (await kitProtocols[command].load(async () => machine)) as AnyProtocol;
    if (protocol.backup) return { command, protocol };
  }
  throw new BackupError(describeNoBackups(name));
};

/** Reports the errors that an operator can fix without a stack trace. */
const withPlainErrors = async <T>(run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    const isSystemError = error instanceof Error && "syscall" in error;
    if (
      error instanceof BackupError ||
      error instanceof LogError ||
      error instanceof ReplicaError ||
      isSystemError
    )
      throw new SpecError(error.message);
    throw error;
  }
};
