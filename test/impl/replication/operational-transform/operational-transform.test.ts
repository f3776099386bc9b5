// Tests collaborative text editing, in which sites (clients) submit changes to one server. An edit
// removes `count` characters at a position, and inserts a text. The last argument of `transform`
// breaks the tie between insertions at the same position.
import fc from "fast-check";
import { expect, test } from "vitest";
import {
  textServer,
  textSite,
} from "../../../../impl/replication/operational-transform/operational-transform.ts";
import {
  apply,
  compose,
  splice,
  transform,
} from "../../../../impl/replication/operational-transform/text-change.ts";

const edits = fc.record({
  at: fc.nat(9),
  count: fc.nat(3),
  inserted: fc.constantFrom("", "x", "yz"),
});
type Edit = typeof edits extends fc.Arbitrary<infer E> ? E : never;
/** Moves a random edit into the bounds of the text. */
const clampEdit = (text: string, { at, count, inserted }: Edit) => {
  const position = at % (text.length + 1);
  return [position, Math.min(count, text.length - position), inserted] as const;
};
/** Combines a sequence of edits into one change. */
const composeEdits = (text: string, edits: readonly Edit[]) => {
  const identity = splice(text, 0, 0, "");
  return edits.reduce((change, edit) => {
    const current = apply(text, change);
    return compose(change, splice(current, ...clampEdit(current, edit)));
  }, identity);
};

test("compose has the same effect as applying the changes in sequence", () => {
  fc.assert(
    fc.property(fc.string({ maxLength: 6 }), fc.array(edits, { maxLength: 4 }), (text, edits) => {
      const expected = edits.reduce(
        (current, edit) => apply(current, splice(current, ...clampEdit(current, edit))),
        text,
      );
      expect(apply(text, composeEdits(text, edits))).toBe(expected);
    }),
  );
});

test("transform makes two concurrent changes converge in either order", () => {
  const editLists = fc.array(edits, { maxLength: 3 });
  fc.assert(
    fc.property(
      fc.string({ maxLength: 6 }),
      editLists,
      editLists,
      (text, leftEdits, rightEdits) => {
        const [left, right] = [composeEdits(text, leftEdits), composeEdits(text, rightEdits)];
        const leftFirst = apply(apply(text, left), transform(right, left, false));
        expect(apply(apply(text, right), transform(left, right, true))).toBe(leftFirst);
      },
    ),
  );
});

test("all sites converge on the server's text despite lost, late and repeated messages", () => {
  const kind = fc.constantFrom(
    "edit",
    "edit",
    "submit",
    "submit again",
    "receive",
    "receive again",
  );
  const steps = fc.array(fc.record({ kind, site: fc.nat(2), edit: edits, old: fc.nat(20) }), {
    maxLength: 30,
  });
  fc.assert(
    fc.property(steps, (steps) => {
      let server = textServer.start("abc");
      const sites = ["a", "b", "c"].map((name) => textSite.join(server, name));

      // Take the random steps. `old` selects the earlier message that is repeated.
      const sent = sites.flatMap(({ sent }) => sent ?? []);
      for (const { kind, site: i, edit, old } of steps) {
        const site = sites[i];
        if (kind === "edit") sites[i] = textSite.edit(site, ...clampEdit(site.text, edit));
        if (kind === "submit" && site.sent !== null) {
          sent.push(site.sent);
          server = textServer.submit(server, site.sent);
        }
        if (kind === "submit again" && sent.length > 0)
          server = textServer.submit(server, sent[old % sent.length]);
        if (kind === "receive")
          sites[i] = textSite.receive(site, textServer.since(server, site.revision));
        if (kind === "receive again")
          sites[i] = textSite.receive(
            site,
            textServer.since(server, old % (server.changes.length + 1)),
          );
      }
      // A site has at most two changes left: one in flight and one buffered.
      for (let round = 0; round < 3; round++) {
        for (const [i, { sent }] of sites.entries()) {
          if (sent !== null) server = textServer.submit(server, sent);
          sites[i] = textSite.receive(sites[i], textServer.since(server, sites[i].revision));
        }
      }
      expect(sites.map(({ text, sent }) => ({ text, sent }))).toEqual(
        sites.map(() => ({ text: server.text, sent: null })),
      );
    }),
  );
});

test.each([
  [
    "a position beyond the end",
    () => textSite.edit(textSite.join(textServer.start("ab"), "a"), 3, 0, "x"),
    "the position must be an integer from 0 to 2, but it is 3",
  ],
  ["a site without a name", () => textSite.join(textServer.start(), ""), "the site has no name"],
  [
    "a name that was used",
    () => {
      const server = textServer.start();
      const site = textSite.edit(textSite.join(server, "a"), 0, 0, "x");
      return textSite.join(textServer.submit(server, site.sent!), "a");
    },
    "a site named a has already edited",
  ],
  // The change [3] keeps three characters.
  ["a change of another text", () => apply("ab", [3]), "the change is for a text of 3 characters"],
  ["changes of different texts", () => transform([3], [2], true), "different lengths"],
  [
    "a future revision",
    () => textServer.submit(textServer.start(), { by: "a", number: 0, revision: 1, change: [] }),
    "the change is for revision 1",
  ],
])("operational transformation rejects %s", (_, act, message) => {
  expect(act).toThrow(message);
});
