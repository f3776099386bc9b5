// Checks the permissions that a certificate gets from its issuer and its role. The role is the
// certificate's organizational unit (OU), given here as `units`. `by` names an earlier certificate
// that signs the new one.
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { keyValue, raft, start } from "../../../../impl/entries/raft.ts";
import { requestStatus } from "../../../../impl/runtime/tcp/request-status.ts";
import { loadTlsCredentials, type TlsOptions } from "../../../../impl/runtime/tcp/tls.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { createAuthority } from "./certificates.ts";
import { connectClient, startEchoNode, textMessage } from "./echo-nodes.ts";

const listen = (tls: TlsOptions, options = {}) =>
  startEchoNode("ann", { security: loadTlsCredentials(tls), peers: {}, ...options });

const tryStatus = async (node: Awaited<ReturnType<typeof listen>>, tls: TlsOptions) =>
  requestStatus(node.transport.address, 10_000, loadTlsCredentials(tls)).then(
    () => "answered",
    (error: Error) => error.message,
  );

test("a leaf cannot issue certificates even if it says CA:TRUE, but an intermediate can", async () => {
  const ours = createAuthority();
  const ann = ours.issue("ann");
  const node = await listen(ann);
  const me = ours.issue("me");
  const friend = ours.issue("friend", { by: "me", signsCertificates: true });
  const rejected = 'issued by "CN=me\\nOU=quorate-node", which is not an authority';
  expect(await tryStatus(node, me)).toBe("answered");
  expect(await tryStatus(node, friend)).toContain(rejected);
  expect(await tryStatus(node, ours.issue("third", { by: "friend" }))).toContain(rejected);
  expect(await tryStatus(await listen(friend), ann)).toContain(rejected);

  ours.issue("department", { signsCertificates: true });
  const employee = ours.issue("employee", { by: "department" });
  expect(await tryStatus(await listen(employee), employee)).toBe("answered");
  const ca = [ann.ca, me.cert]
    .map((file) => readFileSync(file, "utf8"))
    .join("")
    .replaceAll("\n", "\r\n");
  expect(await tryStatus(await listen({ ...ann, ca }), friend)).toBe("answered");
});

test.each(["quorate-client", "quorate-admin"])("%s cannot act as a peer", async (unit) => {
  const ours = createAuthority();
  const bobTls = ours.issue("bob", { units: [unit] });
  const annTls = ours.issue("ann", { units: ["quorate-node"] });
  const ann = await listen(annTls);
  const bob = await startEchoNode("bob", {
    security: loadTlsCredentials(bobTls),
    peers: { ann: ann.transport.address },
  });
  ann.transport.joined("bob", bob.transport.address);
  const hasFailed = ({ events }: typeof ann, action: string) =>
    events.some(
      (event) =>
        event.kind === "unreachable" &&
        event.why.includes(`${action} needs a certificate with OU=quorate-node`),
    );
  await until(
    "both directions to fail",
    () => hasFailed(bob, "acting as a peer") && hasFailed(ann, "answering as a node"),
  );
  expect([ann.transport.connected(), bob.transport.connected()]).toEqual([[], []]);
});

test("a client cannot send an admin's commands, and keeps its connection", async () => {
  const ours = createAuthority();
  const { transport } = await listen(ours.issue("ann"), {
    isAdminCommand: ({ text }: { text: string }) => text === "stop",
  });
  const say = (units: string[], ...texts: string[]) => {
    const security = loadTlsCredentials(ours.issue("me", { units }));
    const caller = connectClient([transport.address], {
      security,
      isResult: (_): _ is never => true,
    });
    return Promise.all(texts.map((text) => caller.request({ type: "Say", text })));
  };
  expect(await say(["sales", "Quorate-Client"], "stop", "hello")).toMatchObject([
    { type: "refused", why: expect.stringContaining("OU=quorate-admin") },
    { type: "Said" },
  ]);
  for (const units of [["quorate-admin"], ["quorate-node"]])
    expect(await say(units, "stop")).toMatchObject([{ type: "Said" }]);
});

test("a certificate without a known role is refused, unless `requireRoles` is false", async () => {
  const ours = createAuthority();
  const ann = ours.issue("ann");
  const [strict, lenient] = [await listen(ann), await listen({ ...ann, requireRoles: false })];
  const tryAs = (node: typeof strict, ...units: string[]) =>
    tryStatus(node, ours.issue("me", { units }));
  for (const units of [[], ["sales"], ["quorate_client"]])
    expect(await tryAs(strict, ...units)).toContain("exactly one of");
  for (const units of [["quorate-clinet"], ["quorate-client", "quorate-node"]])
    expect(await tryAs(lenient, ...units)).toContain("exactly one of");
  expect(await tryAs(strict, "quorate-client")).toBe("answered");
  expect(await tryAs(lenient)).toBe("answered");
});

test("a member cannot send or receive in the name of another", async () => {
  const ours = createAuthority();
  const ann = await listen(ours.issue("ann"));
  const impostor = await startEchoNode("cy", {
    security: loadTlsCredentials(ours.issue("bob")),
    peers: { ann: ann.transport.address },
  });
  ann.transport.joined("cy", impostor.transport.address);
  ann.transport.send("cy", textMessage("for cy"));
  impostor.transport.send("ann", textMessage("from cy"));
  const why =
    'acting as node "cy" needs a certificate with that name as its CN, but this one has "bob"';
  const hasFailed = ({ events }: typeof ann) =>
    events.some((event) => event.kind === "unreachable" && event.refusal?.why === why);
  await until("both directions fail", () => hasFailed(ann) && hasFailed(impostor));
  expect([ann.messages, impostor.messages]).toEqual([[], []]);
});

test.each([
  ["b", ["quorate-node"], 'this one has "b"'],
  ["a", ["quorate-client"], "this one has OU=quorate-client"],
  ["a", [], "exactly one of"],
])(
  "node a does not start with a certificate for %s with the units %j",
  async (name, units, why) => {
    const data = temporaryFolder();
    const starting = start(raft(keyValue), { data, tls: createAuthority().issue(name, { units }) });
    await expect(starting).rejects.toThrow(why);
    await expect(starting).rejects.toThrow("Issue one with the subject /CN=a/OU=quorate-node");
    expect(readdirSync(data)).toEqual([]);
  },
);
