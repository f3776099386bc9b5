// Tests `quorate run` and `quorate ask` on a file that exports a system.
import { join } from "node:path";
import { expect, test } from "vitest";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { createProject } from "../../checker/cli/create-project.ts";
import { kill } from "../processes/processes.ts";
import { runCommand, spawnQuorate, waitUntilReady } from "../processes/quorate-run.ts";

const NOTES = `import { boolean, counter, instance, opaque, optional, partialMapOf, system } from "quorate";
const [Key, Note] = [opaque("key", 2), opaque("note", 2)];
export const notes = ({ restart }) =>
  system({
    name: "notes",
    messages: { Mail: { from: "desk", to: "mailer", key: Key }, Mailed: { from: "mailer", to: "desk", key: Key } },
  })
    .node("desk", {
      durable: { notes: partialMapOf(Key, Note), mailed: partialMapOf(Key, boolean) },
      requests: {
        put: {
          args: { key: Key, note: Note, timeout: optional(counter(2)), urgent: boolean },
          reply: { seconds: optional(counter(2)) },
          guard: (me, { urgent }) => urgent,
          effect(me, { key, note, timeout }) {
            me.notes.set(key, note);
            me.send("mailer", { type: "Mail", key });
            return { seconds: timeout };
          },
          until: (me, { key }) => me.mailed.has(key),
        },
        get: { args: { key: Key }, reply: { note: Note }, effect: (me, { key }) => ({ note: me.notes.get(key) }) },
      },
      on: { Mailed: (me, m) => void me.mailed.set(m.key, true) },
    })
    .node("mailer", { on: { Mail: (me, m) => me.send("desk", { type: "Mailed", key: m.key }) } })
    .spec({ faults: { restart } });
export const real = instance(notes, { restart: true });
export const ideal = instance(notes, { restart: false });
export const outside = { mailer: async ({ from, key }, send) => send(from, { type: "Mailed", key }) };
`;

const createNotes = () => {
  const project = createProject({ "notes.js": NOTES, "empty.js": "export const one = 1;" });
  const flags = ["--id", "desk", "--listen", "127.0.0.1:0", "--data", join(project, "data")];
  return { project, file: join(project, "notes.js"), flags };
};

test("a node that the command runs answers requests, and keeps them through kill -9", async () => {
  const { file, flags } = createNotes();
  let at = "";
  const run = async (...more: string[]) => {
    const node = spawnQuorate("run", `${file}#real`, ...flags, ...more);
    at = formatAddress(await waitUntilReady(node));
    return node;
  };
  const ask = (...args: string[]) => runCommand("ask", `${file}#real`, ...args, "--at", at);
  const first = await run("--initialise");
  const put = ["put", "--key", "7", "--note", '{"a":[1]}'];
  expect(await ask(...put, "--urgent", "--arg-timeout", "30")).toEqual([
    0,
    '{"type":"ok","seconds":30}',
  ]);
  expect(await ask(...put, "--urgent", "false")).toEqual([1, expect.stringContaining("guard")]);
  await kill(first);
  await run();
  expect(await ask("get", "--key", "7")).toEqual([0, '{"type":"ok","note":{"a":[1]}}']);
  expect(await runCommand("status", "--at", at)).toEqual([
    0,
    expect.stringContaining("mailer.failed"),
  ]);
});

test.each([
  ["notes.js", /exports several systems; name one of \S+#ideal, \S+#real$/],
  ["notes.js#rael", /exports no system called rael/],
  ["notes.js#ideal", /^quorate: notes is checked with restart: false/],
  ["empty.js", /exports no system and no protocol/],
])("quorate run %s says what is wrong", async (target, message) => {
  const { project, flags } = createNotes();
  const result = await runCommand("run", join(project, target), ...flags, "--initialise");
  expect(result).toEqual([2, expect.stringMatching(message)]);
});
