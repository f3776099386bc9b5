// Gives the current code and the previous release the same interface to their encoders and decoders.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as protocols from "../../../../impl/cli/kit-protocols.ts";
import * as commit from "../../../../impl/commit/two-phase-commit/commit.ts";
import * as client from "../../../../impl/kit/client.ts";
import * as parser from "../../../../impl/kit/command-parser.ts";
import type { Protocol } from "../../../../impl/kit/protocol.ts";
import type { Schema } from "../../../../impl/kit/schema.ts";
import * as start from "../../../../impl/kit/start.ts";
import * as store from "../../../../impl/replication/quorum-store/store.ts";
import * as hello from "../../../../impl/runtime/tcp/hello.ts";
import * as refusal from "../../../../impl/runtime/tcp/refusal.ts";
import * as status from "../../../../impl/runtime/tcp/request-status.ts";
import * as transport from "../../../../impl/runtime/tcp/transport.ts";
import * as keyValue from "../../../../impl/storage/key-value/key-value.ts";
import { buildRelease } from "../build-release.ts";

const CURRENT_CODE = {
  ...protocols,
  ...commit,
  ...client,
  ...parser,
  ...start,
  ...store,
  ...hello,
  ...refusal,
  ...status,
  ...transport,
  ...keyValue,
};

/** The paths of the same modules in the previous release. */
const RELEASED_MODULES = [
  // This gives `keyValue`, whose own file is not in the same folder in every release.
  "entries/raft",
  "cli/kit-protocols",
  "commit/two-phase-commit/commit",
  "kit/client",
  "kit/command-parser",
  "kit/start",
  "replication/quorum-store/store",
  "runtime/tcp/hello",
  "runtime/tcp/refusal",
  "runtime/tcp/request-status",
  "runtime/tcp/transport",
];

export type Release = typeof CURRENT_CODE;
export type Version = "the previous release" | "the current code";
export type AnyProtocol = Protocol<Schema, unknown>;

/** Imports a module of the previous release, by its path in impl/ without the extension. */
export const importReleasedModule = <Module>(path: string): Promise<Module> =>
  import(pathToFileURL(join(buildRelease(), `dist/impl/${path}.js`)).href);

export const loadRelease = async (version: Version): Promise<Release> => {
  if (version === "the current code") return CURRENT_CODE;
  const modules = RELEASED_MODULES.map((path) => importReleasedModule(path));
  return Object.assign({}, ...(await Promise.all(modules)));
};

/** Lists every protocol that a release's `quorate run` knows. */
export const listProtocols = ({ kitProtocols }: Release): string[] => [
  ...Object.keys(kitProtocols),
  "quorum-store",
  "two-phase-commit",
];

const createProtocol = async (release: Release, name: string): Promise<unknown> => {
  if (name === "quorum-store") return release.store;
  if (name === "two-phase-commit") return release.commit;
  return release.kitProtocols[name].load(async () => release.keyValue);
};

/** Each new protocol object would compile its decoders again. */
const protocolsByKey = new Map<string, AnyProtocol>();

export const loadProtocol = async (version: Version, name: string): Promise<AnyProtocol> => {
  const key = `${name} of ${version}`;
  const protocol =
    protocolsByKey.get(key) ??
    ((await createProtocol(await loadRelease(version), name)) as AnyProtocol);
  protocolsByKey.set(key, protocol);
  return protocol;
};
