// Decides whether other machines can reach a listener.
import { lookup } from "node:dns/promises";
import { BlockList } from "node:net";
import { readBooleanOption } from "../unknown-options.ts";
import { type Address, formatAddress } from "./address.ts";

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");

/** The address to which a listener binds. */
export interface Binding {
  /** It has an IP address. Listen there, because a second lookup of the name may give another. */
  readonly address: Address;
  /** Whether other machines can reach it. */
  readonly isExposed: boolean;
}

/** The text of a host proves nothing: `127.example.com` may be public, and `db1` may be loopback. */
export const resolveBinding = async ({ host, port }: Address): Promise<Binding> => {
  // Without a host, Node.js listens on all interfaces.
  if (!host) return { address: { host, port }, isExposed: true };
  const { address, family } = await lookup(host);
  const isExposed = !LOOPBACK.check(address, family === 6 ? "ipv6" : "ipv4");
  return { address: { host: address, port }, isExposed };
};

/** How a node's port is protected. */
export interface NodeProtection {
  /** The node's TLS credentials. */
  readonly security?: object | undefined;
  readonly insecure?: boolean | undefined;
}

/** @throws RangeError if anyone on the network could use the node, and the operator has not allowed that. */
export const resolveNodeBinding = async (
  listen: Address,
  { security, insecure }: NodeProtection,
): Promise<Binding> => {
  const isAllowed = readBooleanOption("insecure", insecure) || Boolean(security);
  const binding = await resolveBinding(listen);
  if (isAllowed || !binding.isExposed) return binding;
  throw new RangeError(
    `other machines can reach ${formatAddress(listen)}, so without certificates anyone could read and change all data. ` +
      "Pass --tls-cert, --tls-key and --tls-ca, or `tls` in a program; see how-to/operations.md in the manual. " +
      "If you trust everyone who can reach this address, pass --insecure, or `insecure: true`",
  );
};
