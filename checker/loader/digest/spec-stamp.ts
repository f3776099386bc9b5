// Workers import a spec a second time. A stamp lets them see that they got another one: the file was edited in between, it reads an
// environment variable that differs, or its module exports another instance under the same name.
import type { Model } from "../../model/definition/model.ts";
import { describeChange, digestSpec, type SpecDigest } from "./spec-digest.ts";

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
