import { expect, test } from "vitest";
import { formatAddress, parseAddress } from "../../../../impl/runtime/tcp/address.ts";

test.each([
  ["127.0.0.1:7001", "127.0.0.1", 7001],
  ["localhost:0", "localhost", 0],
  ["[::1]:7001", "::1", 7001],
  [":7001", "127.0.0.1", 7001],
  ["7001", "127.0.0.1", 7001],
])("parseAddress reads %s, and formatAddress round-trips it", (text, host, port) => {
  expect(parseAddress(text)).toEqual({ host, port });
  expect(parseAddress(formatAddress({ host, port }))).toEqual({ host, port });
});

test.each(["", "host", "host:", "host:70000", "::1:7001", "host:-1", "host:1:2", "host:7001 "])(
  "parseAddress rejects %j",
  (text) => {
    expect(() => parseAddress(text)).toThrow(
      `${JSON.stringify(text)} is not an address; use host:port`,
    );
  },
);
