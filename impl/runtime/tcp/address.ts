// Parses and formats network addresses.
import { redactSecrets } from "../redact.ts";

/** A host and a TCP port. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port` or `[::1]:port`. `:port` and `port` mean 127.0.0.1. */
export const parseAddress = (text: string): Address => {
  const match = /^(?:(?:\[(?<six>[^\]]+)\]|(?<name>[^:]*)):)?(?<port>\d{1,5})$/.exec(text);
  const port = Number(match?.groups?.port);
  if (!match || port > 65535)
    throw new Error(
      `${quoteAddress(text)} is not an address; use host:port, such as 127.0.0.1:7001`,
    );
  return { host: match.groups?.six || match.groups?.name || "127.0.0.1", port };
};

/** Whether a value is the text of an address that can be connected to. */
export const isAddress = (value: unknown): value is string => {
  try {
    return typeof value === "string" && parseAddress(value).port > 0;
  } catch {
    return false;
  }
};

/**
 * Quotes an address for an error message. A URL is never shown: lists are split at commas, which
 * can separate a password from the `@` by which it would be recognized.
 */
export const quoteAddress = (text: string): string =>
  text.includes("://") ? "a URL" : JSON.stringify(redactSecrets(text));

export const formatAddress = ({ host, port }: Address): string =>
  host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;

/** An address, as text (`host:port`) or as an object. */
export type AddressLike = string | Address;

export const toAddress = (address: AddressLike): Address =>
  typeof address === "string" ? parseAddress(address.trim()) : address;

/** Accepts a comma-separated string of addresses, or a list. */
export const toAddresses = (addresses: string | readonly AddressLike[]): Address[] =>
  (typeof addresses === "string" ? addresses.split(",") : addresses).map(toAddress);
