// Decides who may use the Redis port: it checks passwords, and refuses to leave the port open.
import { createHash, timingSafeEqual } from "node:crypto";
import { type Address, formatAddress } from "../../runtime/tcp/address.ts";
import { textToBytes } from "../../storage/key-value/binary-text.ts";
import { CallError } from "../../storage/key-value/reply.ts";
import type { ServerInfo, Session } from "./server-state.ts";

/** Whether the session must send the password before anything else. */
export const needsAuthentication = (session: Session, { password }: ServerInfo): boolean =>
  password !== undefined && session.isAuthenticated !== true;

/** Logs the session in. The only user is `default`, who needs no password if none is set. */
export const authenticate = (
  session: Session,
  user: string,
  attempt: string,
  { password }: ServerInfo,
): void => {
  // Digests have equal lengths, so the comparison takes the same time for every attempt.
  const matches =
    password === undefined ||
    timingSafeEqual(digest(textToBytes(attempt)), digest(Buffer.from(password)));
  if (user !== "default" || !matches)
    throw new CallError("WRONGPASS invalid username-password pair or user is disabled.");
  session.isAuthenticated = true;
};

const digest = (bytes: Uint8Array): Buffer => createHash("sha256").update(bytes).digest();

export interface PortProtection {
  /** Whether other machines can reach the port. */
  readonly isExposed: boolean;
  /** Whether clients need a password or a certificate. */
  readonly isAuthenticated: boolean;
  readonly isEncrypted: boolean;
  /** Whether the cluster's own connections use TLS. */
  readonly isClusterProtected: boolean;
  /** Whether the operator trusts everyone who can reach the port. */
  readonly insecure: boolean;
}

const ADD_AUTHENTICATION =
  "Pass --redis-password-file or --redis-tls mutual, or `password` or `tls` in a program";
const ALLOW_INSECURE =
  "If you trust everyone who can reach this address, pass --insecure, or `insecure: true`";

/**
 * Returns a warning if the port may start, but is a weak spot.
 * @throws RangeError if it is open to strangers, or undoes the protection of its cluster.
 */
export const checkProtection = (
  address: Address,
  { isExposed, isAuthenticated, isEncrypted, isClusterProtected, insecure }: PortProtection,
): string | undefined => {
  const port = `the Redis port ${formatAddress(address)}`;
  // An `insecure` that is left over from before the certificates must not keep this port open.
  if (isClusterProtected && !isAuthenticated)
    throw new RangeError(
      `the cluster asks for certificates, but ${port} would serve the same data to anyone. ${ADD_AUTHENTICATION}`,
    );
  if (!isExposed || (isAuthenticated && isEncrypted)) return undefined;
  if (!isAuthenticated) {
    const risk = `other machines can reach ${port}, and anyone can read and change all data there`;
    if (insecure) return risk;
    throw new RangeError(`${risk}. ${ADD_AUTHENTICATION}. ${ALLOW_INSECURE}`);
  }
  const risk = `${port} sends its password and data to other machines as plain text`;
  if (insecure || !isClusterProtected) return risk;
  throw new RangeError(
    `the cluster uses TLS, but ${risk}. Pass --redis-tls server, or \`tls\` in a program. ${ALLOW_INSECURE}`,
  );
};
