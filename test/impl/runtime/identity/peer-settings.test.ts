import { expect, test } from "vitest";
import { PeerSettings } from "../../../../impl/runtime/identity/peer-settings.ts";

test.each([
  [{ read: 2, write: 2 }, { read: 2, write: 3 }, "their quorums overlap"],
  [{ read: 2, write: 3 }, { read: 1, write: 3 }, "their quorums overlap"],
  [{ read: 2, write: 2 }, { read: 1, write: 3 }, "writes can be lost"],
  [{ read: 2, write: 2 }, { read: 1, write: 1 }, "writes can be lost"],
  [{ copies: 2 }, { copies: 3 }, "writes can be lost"],
])("of three nodes, one with %j and one with %j both say that %s", (first, second, text) => {
  expect(new PeerSettings(first, 3).compare("b", second)).toContain(text);
  expect(new PeerSettings(second, 3).compare("a", first)).toContain(text);
});
