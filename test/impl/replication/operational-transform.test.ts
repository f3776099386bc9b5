// Tests collaborative text editing, in which sites (clients) submit changes to one server. An edit
// removes `count` characters at a position, and inserts a text. The last argument of `transform`
// breaks the tie between insertions at the same position.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { conforms } from "../../../checker/conform/conforms.ts";
import {
  type TextServer,
  type TextSite,
  textServer,
  textSite,
} from "../../../impl/replication/operational-transform.ts";
import { apply, compose, splice, transform } from "../../../impl/replication/text-change.ts";
import { instance, type Mapping, unobserved } from "../../../specs/language/index.ts";
import type { Letter } from "../../../specs/replication/operational-transform/edit.ts";
import { operationalTransformServer } from "../../../specs/replication/operational-transform/operational-transform-server.ts";
import { expectCoverage } from "../../spec-coverage.ts";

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

describe("textServer and textSite", () => {
  interface State {
    readonly server: TextServer;
    readonly sites: readonly TextSite[];
    /** The number of edits so far. */
    readonly made: number;
  }
  type Step = {
    readonly action: "edit" | "submit" | "receive";
    readonly args: { readonly i: number };
  };
  const EDITS = 2;
  const target = instance(operationalTransformServer, { sites: 2, length: 1, edits: EDITS });
  const { values: ids } = target.spec.state.site.keys;

  /** Two sites that insert their letters, or delete one, anywhere. */
  const createSystem = (submit: typeof textServer.submit) => ({
    initial: (): State[] => {
      const server = textServer.start("a");
      return [{ server, sites: ["a", "b"].map((name) => textSite.join(server, name)), made: 0 }];
    },
    *successors({ server, sites, made }: State): Generator<Step & { state: State }> {
      for (const [i, site] of sites.entries()) {
        const args = { i };
        const { sent, text, revision } = site;

        // The site submits its change, unless the server has it already.
        if (sent !== null && !server.changes.some(({ by }) => by === site.name))
          yield { action: "submit", args, state: { server: submit(server, sent), sites, made } };

        // Or it receives the server's next change.
        const [next] = server.changes.slice(revision);
        if (next !== undefined) {
          const received = textSite.receive(site, { revision, changes: [next] });
          yield {
            action: "receive",
            args,
            state: { server, sites: sites.with(i, received), made },
          };
        }

        // Or it makes its only edit.
        if (site.count > 0 || made === EDITS) continue;
        for (let at = 0; at <= text.length; at++) {
          const ownLetter = "xy"[i];
          const edited = [textSite.edit(site, at, 0, ownLetter)];
          if (at < text.length) edited.push(textSite.edit(site, at, 1));
          for (const site of edited)
            yield {
              action: "edit",
              args,
              state: { server, sites: sites.with(i, site), made: made + 1 },
            };
        }
      }
    },
    key: (state: State) => JSON.stringify(state),
  });

  // Translates states and steps into the spec's. `unobserved` parts are not compared.
  const mapping: Mapping<typeof target.spec, State, Step> = {
    view: ({ server, sites, made }) => ({
      server: { edits: { length: server.changes.length } },
      site: (id) => {
        const { text, revision, pending } = sites[ids.indexOf(id)];
        return {
          text: [...text] as Letter[],
          revision,
          pending: { length: pending === null ? 0 : 1 },
          sent: unobserved,
        };
      },
      made,
    }),
    actions: {
      edit: ({ i }) => ({
        action: "siteEdits",
        args: { site: ids[i], does: unobserved, at: unobserved },
      }),
      submit: ({ i }) => ({ action: "serverReceives", args: { site: ids[i] } }),
      receive: ({ i }) => ({ action: "siteReceives", args: { site: ids[i] } }),
    },
  };

  test("conform to the spec with two sites", async () => {
    const result = await conforms(target, createSystem(textServer.submit), mapping);
    expect(result.verdict).toBe("conforms");
    expectCoverage("operational-transform-server", target, [result]);
  });

  test("diverge from the spec if the server does not transform a change", async () => {
    const untransformed: typeof textServer.submit = (
      { text, changes },
      { by, number, change },
    ) => ({
      text,
      changes: [...changes, { by, number, change }],
    });
    expect((await conforms(target, createSystem(untransformed), mapping)).verdict).toBe("diverges");
  });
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
