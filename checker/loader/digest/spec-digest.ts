// Identifies a spec by its code and by everything that the code can reach. Two specs with the same digest behave the same in every
// state, however they are searched. The converse does not hold: renaming a helper changes the digest, too.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { unwrapIdentityCheck } from "../../model/definition/identity-check.ts";
import type { Model } from "../../model/definition/model.ts";
import { listBuiltIns } from "./built-ins.ts";
import { Inspector } from "./inspector.ts";
import { UnhashableError, ValueHasher } from "./value-hasher.ts";

export type SpecDigest =
  /** A hash for each part of the spec, by its name in messages. */
  | { readonly parts: Readonly<Record<string, string>> }
  /** Why the spec has no digest. */
  | { readonly unknown: string };

/** Call it before the search starts, since a helper that keeps a cache changes while it runs. */
export const digestSpec = (model: Model): SpecDigest => {
  let inspector: Inspector | undefined;
  const parts: Record<string, string> = {};
  let current = "the spec";
  try {
    inspector = new Inspector();
    const { names, patches } = listBuiltIns();
    const hasher = new ValueHasher(inspector, names);
    for (const [name, value] of [
      ...listParts(model),
      ["a patch to a built-in object", patches] as const,
    ]) {
      current = name;
      parts[name] = hasher.hash(value);
    }
    return { parts };
  } catch (error) {
    if (error instanceof UnhashableError) return { unknown: `${current} uses ${error.message}` };
    return {
      unknown: `${current} cannot be inspected: ${error instanceof Error ? error.message : String(error)}`,
    };
  } finally {
    inspector?.close();
  }
};

/** Why two specs may behave differently. Undefined only if they certainly behave the same. */
export const describeChange = (before: SpecDigest, now: SpecDigest): string | undefined => {
  if ("unknown" in now) return `edits cannot be ruled out, since ${now.unknown}`;
  if ("unknown" in before) return `edits cannot be ruled out, since ${before.unknown}`;
  const names = Object.keys({ ...now.parts, ...before.parts });
  const changed = names.find((name) => before.parts[name] !== now.parts[name]);
  return changed === undefined ? undefined : `${changed}, or something that it uses, has changed`;
};

type NamedPart = readonly [name: string, value: unknown];

/** Liveness and fairness are left out: one thread decides them after the search, and nothing about them is stored. */
const listParts = (model: Model): NamedPart[] => {
  const { spec, invariants, steps, witnesses, within, allow } = model;
  const predicates = (
    kind: string,
    all: readonly { readonly name: string; readonly holds: unknown }[],
  ) => all.map(({ name, holds }): NamedPart => [`the ${kind} ${name}`, unwrapIdentityCheck(holds)]);
  return [
    ["the type of the state", spec.state],
    ...model.actions.map(({ name }): NamedPart => [`the action ${name}`, spec.actions[name]]),
    ...predicates("invariant", invariants),
    ...predicates("step property", steps),
    ...predicates("witness", witnesses),
    ...predicates("bound", [...within, ...allow]),
    ...model.refinements.map(
      ({ name, of, mapping }): NamedPart => [
        `the refinement ${name}`,
        [mapping, selectBehavior(of)],
      ],
    ),
    ["terminal", model.terminal],
    ["the list of symmetric ids", model.symmetric],
  ];
};

/** What a refinement is checked against. */
const selectBehavior = ({ spec, options }: Instance<AnySpec>): unknown => [
  spec.state,
  options.init ?? spec.init,
  spec.actions,
];

// Workers import a spec a second time. A stamp lets them see that they got another one: the file was edited in between, it reads an
// environment variable that differs, or its module exports another instance under the same name.

export interface SpecStamp {
  /** Digests can only be compared if the same compiler produced the text of the functions. */
  readonly compiler: string;
  readonly digest: SpecDigest;
}

/** Undefined if no copy can be compared with this spec. */
export const stampSpec = (model: Model): SpecStamp | undefined => {
  // Vitest rewrites every import of a spec, and workers do not run through it.
  if ("__vitest_worker__" in globalThis) return undefined;
  const digest = digestSpec(model);
  return "unknown" in digest ? undefined : { compiler: guessCompiler(model), digest };
};

/** How a copy of a spec differs from the stamped one. Undefined if it does not, or if the two cannot be compared. */
export const compareWithStamp = (copy: Model, stamp: SpecStamp | undefined): string | undefined =>
  stamp === undefined || stamp.compiler !== guessCompiler(copy)
    ? undefined
    : describeChange(stamp.digest, digestSpec(copy));

/** Workers load TypeScript with tsx, which removes the white space that tsc and Node's type stripping keep. */
const guessCompiler = ({ actions }: Model): string =>
  actions
    .map(({ effect }) => (/^[^{]*(=>|\))\s/.test(String(effect)) ? "spaced" : "minified"))
    .join();
