import { describe, expect, test } from "vitest";
import { parseMembers } from "../../../impl/cli/parse-flags.ts";

const at = (port: number, host = "127.0.0.1") => ({ host, port });

describe("parseMembers", () => {
  test("keeps the order of --peers, and listens at the node's own address", () => {
    expect(parseMembers({ id: "b", peers: "c=:7003, a=7001,b=10.0.0.2:7002" })).toEqual({
      self: "b",
      nodes: ["c", "a", "b"],
      peers: { c: at(7003), a: at(7001), b: at(7002, "10.0.0.2") },
      listen: at(7002, "10.0.0.2"),
    });
  });

  test("lets --listen differ from the advertised address", () => {
    const { peers, listen } = parseMembers({
      id: "a",
      peers: "a=a.example:7001",
      listen: "0.0.0.0:0",
    });
    expect([peers, listen]).toEqual([{ a: at(7001, "a.example") }, at(0, "0.0.0.0")]);
  });

  test("accepts a single node with only --listen", () => {
    const { nodes, listen } = parseMembers({ id: "a", listen: ":0" });
    expect([nodes, listen]).toEqual([["a"], at(0)]);
  });

  const invalidFlags: [flags: Parameters<typeof parseMembers>[0], error: string][] = [
    [{ peers: "a=7001" }, "--id is missing; expected --id a"],
    [{ id: "a" }, "--peers is missing; expected --peers a=127.0.0.1:7001,b=127.0.0.1:7002"],
    [{ id: "a b", peers: "a=7001" }, '--id: "a b" is not a node name'],
    [
      { id: "ab", peers: "a=7001,ac=7002" },
      '--id: "ab" is not listed in --peers; did you mean a or ac? The nodes are a, ac.',
    ],
    [
      { id: "a", peers: "127.0.0.1:7001" },
      '--peers: "127.0.0.1:7001" is not a node; expected a list of id=host:port',
    ],
    [{ id: "a", peers: "a=7001," }, '--peers: "" is not a node'],
    [{ id: "a", peers: "a=host" }, '--peers: a: "host" is not an address; use host:port'],
    [{ id: "a", peers: "a=70001" }, '--peers: a: "70001" is not an address'],
    [{ id: "a", peers: "a=7001,a=7002" }, "--peers: a is listed twice"],
    [
      { id: "a", peers: "a=7001,b=127.0.0.1:7001" },
      "--peers: a and b have the same address 127.0.0.1:7001",
    ],
    [
      { id: "a", peers: "a=0" },
      "--peers: the port of a is 0, which no other node can reach; port 0 is only for --listen",
    ],
    [{ id: "a", peers: "__proto__=7001" }, '--peers: "__proto__" is not a node name'],
    [{ id: "a", listen: "nowhere" }, '--listen: "nowhere" is not an address'],
  ];
  test.each(invalidFlags)("rejects %j", (flags, error) =>
    expect(() => parseMembers(flags)).toThrow(error),
  );
});
