// Starts a PostgreSQL server in a temporary folder. Quorate connects only through a socket in that
// folder, so a reset cannot reach the data of any other server.

import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { realTimers, type ServerAddress, SUPERUSER } from "./backend.ts";

const MIN_VERSION = 14;
const MAX_START_MS = 120_000;
const MAX_START_ATTEMPTS = 3;
const POLL_MS = 50;
/** PostgreSQL refuses to run as root. */
const NOBODY = 65534;
const ALTERNATIVE = "To check single statements without a server, use remotePGlite.";

const SETTINGS = {
  listen_addresses: "127.0.0.1",
  timezone: "UTC",
  fsync: "off",
  full_page_writes: "off",
  shared_buffers: "16MB",
  max_wal_size: "64MB",
  dynamic_shared_memory_type: "mmap",
  autovacuum: "off",
  jit: "off",
  max_parallel_workers_per_gather: 0,
  log_min_messages: "fatal",
  // With these two, a connection can be told at once that its statement waits for a lock.
  deadlock_timeout: "1ms",
  log_lock_waits: "on",
  "quorate.ms": 0,
};

/**
 * The shell's input closes when Node ends, however it ends. It then removes the server and the
 * folder. A server that has only just started still ignores QUIT, hence the TERM.
 */
const SUPERVISOR = `
  folder=$1 bin=$2; shift 2
  trap : HUP INT TERM
  if "$bin/initdb" -D data -U ${SUPERUSER} -A password --pwfile password -E UTF8 -N >/dev/null 2>log
  then
    trap - TERM
    "$bin/postgres" -D data -k "$folder" "$@" 2>log &
    trap : TERM
    read _; kill -QUIT $!; kill -TERM $!; wait
  else echo "FATAL: initdb failed" >>log; read _
  fi
  rm -rf "$folder"`;

/** Where Debian, Red Hat and Homebrew install, newest version first. */
const listInstallFolders = (): string[] =>
  ["/usr/lib/postgresql", "/usr", "/opt/homebrew/opt", "/usr/local/opt"]
    .filter(existsSync)
    .flatMap((parent) =>
      readdirSync(parent)
        .filter((name) => /^(pgsql-|postgresql@)?\d+$/.test(name))
        .sort((a, b) => b.localeCompare(a, "en", { numeric: true }))
        .map((name) => join(parent, name, "bin")),
    );

const findBinaries = (): string => {
  const { platform, env } = process;
  if (platform !== "linux" && platform !== "darwin")
    throw new Error(
      `realPostgres needs Linux or macOS, because it orders lock waits with signals. On Windows, use WSL. ${ALTERNATIVE}`,
    );
  const folders = env.QUORATE_PG_BIN
    ? [env.QUORATE_PG_BIN]
    : [...(env.PATH ?? "").split(delimiter), ...listInstallFolders()];
  const found = folders
    .map((folder) => resolve(folder))
    .find((folder) => {
      if (!existsSync(join(folder, "initdb"))) return false;
      const { stdout } = spawnSync(join(folder, "postgres"), ["--version"], { encoding: "utf8" });
      return Number(/\d+/.exec(stdout)?.[0]) >= MIN_VERSION;
    });
  if (found !== undefined) return found;
  const command =
    platform === "darwin" ? "brew install postgresql@17" : "sudo apt-get install postgresql";
  throw new Error(
    `PostgreSQL ${MIN_VERSION} or later was not found${env.QUORATE_PG_BIN ? ` in ${env.QUORATE_PG_BIN}` : ""}. Install it with "${command}", or set QUORATE_PG_BIN to the folder that has initdb. ${ALTERNATIVE}`,
  );
};

const findFreePort = async (): Promise<number> => {
  const probe = createServer();
  await once(probe.listen(0, SETTINGS.listen_addresses), "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return port;
};

export const startPrivateServer = async (attempt = 1): Promise<ServerAddress> => {
  const binaries = findBinaries();
  const port = await findFreePort();
  const folder = mkdtempSync(resolve(tmpdir(), "quorate-pg-"));
  const password = randomUUID();
  writeFileSync(join(folder, "password"), password);
  const isRoot = process.getuid?.() === 0;
  if (isRoot)
    for (const path of [join(folder, "password"), folder]) chownSync(path, NOBODY, NOBODY);
  const flags = Object.entries({ ...SETTINGS, port }).map(([name, value]) => `--${name}=${value}`);
  const supervisor = spawn("/bin/sh", ["-c", SUPERVISOR, "sh", folder, binaries, ...flags], {
    cwd: folder,
    env: { PATH: process.env.PATH, LC_ALL: "C" },
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    ...(isRoot && { uid: NOBODY, gid: NOBODY }),
  });
  await once(supervisor, "spawn");
  supervisor.unref();
  (supervisor.stdin as Socket).unref();

  const read = (file: string) => readFile(join(folder, file), "utf8").catch(() => "");
  for (let waitedMs = 0; !/^ready/m.test(await read("data/postmaster.pid")); waitedMs += POLL_MS) {
    const log = await read("log");
    if (waitedMs > MAX_START_MS || log.includes("FATAL")) {
      supervisor.stdin.end();
      // Another test worker may have taken the port meanwhile.
      if (log.includes("TCP/IP sockets") && attempt < MAX_START_ATTEMPTS)
        return startPrivateServer(attempt + 1);
      throw new Error(
        `PostgreSQL did not start in ${folder}${isRoot ? ", as the user nobody" : ""}: ${log}`,
      );
    }
    await new Promise((wake) => realTimers.setTimeout(wake, POLL_MS));
  }
  return { socketPath: join(folder, `.s.PGSQL.${port}`), port, password };
};
