import { redactSecrets } from "../redact.ts";

/** Where a node listens. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Of `host:port`, `[::1]:port`, or `:port` and `port` for this machine. */
export const parseAddress = (text: string): Address => {
  const found = /^(?:(?:\[(?<six>[^\]]+)\]|(?<name>[^:]*)):)?(?<port>\d{1,5})$/.exec(text);
  const port = Number(found?.groups?.port);
  if (!found || port > 65535)
    throw new Error(`${quoteAddress(text)} is no address; one is host:port, as 127.0.0.1:7001`);
  return { host: found.groups?.six || found.groups?.name || "127.0.0.1", port };
};

/** For error messages. A URL is not shown at all: a list is split at commas, which may cut its password off from the `@`. */
export const quoteAddress = (text: string): string =>
  text.includes("://") ? "a URL" : JSON.stringify(redactSecrets(text));

export const formatAddress = ({ host, port }: Address): string =>
  host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;

/** An address as programs may give it. */
export type AddressLike = string | Address;

export const toAddress = (place: AddressLike): Address =>
  typeof place === "string" ? parseAddress(place.trim()) : place;

/** Of `host:port,host:port`, or a list. */
export const toAddresses = (places: string | readonly AddressLike[]): Address[] =>
  (typeof places === "string" ? places.split(",") : places).map(toAddress);
