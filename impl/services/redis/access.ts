// Decides who may use the Redis port: passwords, and the warning about a port that is left open.
import { createHash, timingSafeEqual } from "node:crypto";
import { type Address, formatAddress } from "../../runtime/tcp/address.ts";
import { isLoopback } from "../../runtime/tcp/tls.ts";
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
  /** Whether clients need a password or a certificate. */
  readonly isAuthenticated: boolean;
  readonly isEncrypted: boolean;
  /** Whether the cluster's own connections use TLS. */
  readonly isClusterProtected: boolean;
}

/** Returns a warning if the port is a weak spot. */
export const describeExposure = (
  address: Address,
  { isAuthenticated, isEncrypted, isClusterProtected }: PortProtection,
): string | undefined => {
  const port = `the Redis port ${formatAddress(address)}`;
  const isRemote = !isLoopback(address.host);
  if (!isAuthenticated && (isClusterProtected || isRemote)) {
    const context = isClusterProtected
      ? "although the cluster uses TLS"
      : "and can be reached from other machines";
    return `${port} asks for neither a password nor a certificate, ${context}, so anyone who can connect can read and change all data`;
  }
  return isRemote && !isEncrypted
    ? `${port} can be reached from other machines and does not use TLS, so its password and data are sent as plain text`
    : undefined;
};
