// Compares the formulas of generated effects with the reference semantics.
import { expect, test } from "vitest";
import { forgetTerms } from "../../../../checker/designs/prove/logic/terms.ts";
import { compareState } from "../../../../checker/designs/prove/system/compare.ts";
import { Explorer } from "../../../../checker/designs/prove/system/explorer.ts";
import { TranslationError, translate } from "../../../../checker/designs/prove/system/translate.ts";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";
import { seededRandom } from "../../../support/seeded-random.ts";
import { compileInstance, declareState, expand, RULES } from "./effect-grammar.ts";

const createInstance = (body: string) =>
  compileInstance(
    `${declareState(body.includes("s.log"))}
    return spec({ name: "effects", state, init, actions: { go: { params: { n: Node, m: Node }, effect: (s, { n, m }) => { ${body} } } } });`,
    3,
  );

/** One of its effects nests so many quantifiers that they can be evaluated only with a cache. */
const DEEP_SEED = 416_571;

test.for([...listSeeds(isLarge ? seedCount(20) : 1), DEEP_SEED])(
  "with seed %i, the formulas of generated effects give the reference engine's steps",
  (seed) => {
    const below = seededRandom(seed);
    const effects = RULES.S.map((rule) =>
      expand(below(2) ? `${rule} «S»` : `«S» ${rule}`, below),
    ).map((body) => ({ body, instance: createInstance(body) }));
    const wrong = new Map<string, string>();
    let translated = 0;
    for (const { body, instance } of effects) {
      try {
        const system = translate(instance, { fixed: below(4) === 0 ? ["nodes"] : [] });
        const explorer = new Explorer(system, instance, system.size, seed);
        translated++;
        let [state] = explorer.initials;
        for (let i = 0; i < 16; i++) {
          const disturbed = explorer.disturb(state);
          if (!(disturbed instanceof Error)) state = disturbed;
          const difference = i % 3 === 0 && compareState(explorer, state);
          if (difference) wrong.set(body, difference);
        }
      } catch (error) {
        if (!(error instanceof TranslationError)) throw error;
      }
    }
    forgetTerms();
    expect([...wrong]).toEqual([]);
    expect(translated).toBeGreaterThan(effects.length / 3);
  },
);

test("clearing a network is refused by name", () => {
  expect(() => translate(createInstance("s.net.clear({ to: n });"), { fixed: [] })).toThrow(
    /clear on a network/,
  );
});
