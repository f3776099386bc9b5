// The steps of a proof: check the instance, translate it, compare the formulas with the reference
// semantics, and search for a proof. If there is none, look for a real violation.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { getSpecFunction } from "../../specs/language/instance.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { check } from "../check/check.ts";
import { yieldToEventLoop } from "../platform/runtime.ts";
import type { Result } from "../result.ts";
import { explainFailure, findSmallestSize } from "./explain-failure.ts";
import { forgetTerms } from "./logic/terms.ts";
import { type Size, TooLargeError } from "./logic/universe.ts";
import type { ProofResult, ProveOptions } from "./proof-result.ts";
import type { Failure } from "./search/induction.ts";
import { ProofSearch, type Task } from "./search/proof-search.ts";
import { createLemmas, resolveSettings, type Settings } from "./settings.ts";
import { Solver } from "./solver/solver.ts";
import { compareWithReference } from "./system/compare.ts";
import { catchSpecError, Explorer, isCapacityError } from "./system/explorer.ts";
import {
  adjustSizes,
  findNearestSize,
  getSizeKey,
  growAll,
  growEach,
  resize,
} from "./system/sizes.ts";
import type { Fact } from "./system/system.ts";
import { translate } from "./system/translate.ts";
import { listEffectiveConstants, stateTheorem } from "./theorem.ts";
import { formatLemmas } from "./typescript.ts";

type Conclusion = Pick<
  ProofResult,
  "verdict" | "theorem" | "lemmas" | "message" | "step" | "stoppedBy"
>;

/** Limits each check at another size than the instance's. */
const MAX_CHECKED_STATES = 200_000;
const MAX_CHEAP_STATES = 8_000;
const MAX_GROWTH = 8;
const PROGRESS_INTERVAL_MS = 1_000;
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

const NOTHING_VARIES = `nothing varies, so a proof would say no more than a check.
Make a size a constant: give the spec function the argument { nodes }, write ids("node", nodes) in it, and declare instance(mySpec, { nodes: 3 }).`;

const MUTANT_IS_FIXED =
  "a mutant has only the size of its base. Make the change in the spec function, under a constant.";

class ProofRun {
  readonly checks: Result[] = [];
  readonly compared: ProofResult["compared"][number][] = [];
  readonly solver: Solver;
  readonly #stop = new AbortController();
  readonly #startMs = performance.now();
  readonly #checkedSizes = new Set<string>();
  /** The best explanation so far, in case the proof is stopped. */
  #failure: Conclusion | undefined;
  #activity = "";

  constructor(
    readonly instance: Instance<AnySpec>,
    readonly settings: Settings,
  ) {
    this.solver = new Solver(settings.seed ?? 0, settings.effort ?? 1, this.#stop.signal);
  }

  async run(): Promise<Conclusion> {
    const { seconds = Infinity, signal } = this.settings;
    const interrupt = () => this.#stop.abort("interrupted");
    if (signal?.aborted) interrupt();
    signal?.addEventListener("abort", interrupt);
    const timeout = setTimeout(
      () => this.#stop.abort("time"),
      Math.min(seconds * 1000, MAX_TIMEOUT_MS),
    );
    const ticker = setInterval(() => this.#showProgress(), PROGRESS_INTERVAL_MS);
    try {
      return await this.#conclude();
    } catch (error) {
      const { aborted, reason } = this.#stop.signal;
      if (!aborted) throw error;
      const message = `${reason === "time" ? "the time ran out" : "it was interrupted"} while ${this.#activity}.`;
      const advice = this.#activity.includes("lemmas")
        ? "To see a step that needs a lemma, pass --no-search."
        : "";
      const soFar = this.#failure ? `So far, ${this.#failure.message}` : advice;
      return {
        ...this.#failure,
        verdict: "unproved",
        stoppedBy: reason,
        message: `${message}\n${soFar}`.trim(),
      };
    } finally {
      clearTimeout(timeout);
      clearInterval(ticker);
      signal?.removeEventListener("abort", interrupt);
      this.solver.close();
      forgetTerms();
    }
  }

  #showProgress(): void {
    const seconds = (performance.now() - this.#startMs) / 1000;
    this.settings.onProgress?.({ activity: this.#activity, queries: this.solver.queries, seconds });
  }

  readonly #report = async (activity: string): Promise<void> => {
    if (activity !== this.#activity) {
      this.#activity = activity;
      this.#showProgress();
    }
    await yieldToEventLoop();
    this.#stop.signal.throwIfAborted();
  };

  async #conclude(): Promise<Conclusion> {
    const { instance, settings, solver } = this;
    const refutation = await this.#check(resize(instance, {}));
    if (refutation) return refutation;

    if (getSpecFunction(instance) === undefined)
      return {
        verdict: "unproved",
        message: "mutant" in instance ? MUTANT_IS_FIXED : NOTHING_VARIES,
      };

    await this.#report("translating the spec");
    const system = translate(instance, settings);
    const effective = listEffectiveConstants(system);
    const differs = (size: Size) => effective.some((name) => size[name] !== system.size[name]);
    const otherSize = findNearestSize(system, growAll(system.size, 1), differs);
    if (otherSize === undefined) return { verdict: "unproved", message: NOTHING_VARIES };

    const task = { instance, system, solver, report: this.#report };
    for (const size of [system.size, otherSize]) await this.#compare(task, size);
    const search = new ProofSearch(task);
    for await (const outcome of search.run(settings.search ?? true)) {
      if (Array.isArray(outcome)) return this.#describeProof(task, outcome);
      this.#failure = await this.#investigate(search, outcome);
      if (this.#failure.verdict !== "unproved") break;
    }
    return this.#failure!;
  }

  /** Checks the properties and the lemmas at one size. Returns a conclusion if they fail. */
  async #check(
    sized: Instance<AnySpec>,
    states?: number,
    lemmas = createLemmas(sized, this.settings),
  ): Promise<Conclusion | undefined> {
    await this.#report(`checking ${sized.target}`);
    const { spec } = sized;
    const names = Object.keys(lemmas);
    const extended = {
      ...spec,
      invariants: { ...spec.invariants, ...lemmas },
      properties: [...spec.properties, ...names],
    };
    const declared: Record<string, object> = { ...extended.invariants, ...spec.steps };
    const result = await check(
      { ...sized, spec: extended as AnySpec },
      {
        properties: [...this.settings.properties, ...names].filter(
          (name) => Reflect.get(declared[name], "when") !== false,
        ),
        symmetry: false,
        workers: 1,
        // The proof itself is the second opinion.
        secondOpinion: false,
        signal: this.#stop.signal,
        ...(states !== undefined && { states }),
      },
    );
    this.#stop.signal.throwIfAborted();
    // A lemma often fails a few steps before a property does, and the property matters more.
    const hasFalseLemma = result.violations.some(({ property = "" }) => names.includes(property));
    const withoutLemmas = hasFalseLemma && (await this.#check(sized, states, {}));
    if (withoutLemmas) return withoutLemmas;
    this.checks.push(result);
    const { verdict, message = "", violations } = result;
    const where = `with the constants ${JSON.stringify(sized.constants)}`;
    if (verdict === "violated") {
      const { property = "" } = violations[0];
      const subject = names.includes(property) ? `the lemma ${property}` : property;
      return { verdict, message: `${subject} does not hold ${where}.` };
    }
    const isExcused =
      states !== undefined && (this.settings.assumeNoErrors || isCapacityError(message));
    return verdict === "error" && !isExcused
      ? { verdict, message: `the spec fails ${where}.` }
      : undefined;
  }

  async #compare({ system, instance, solver }: Task, size: Size): Promise<void> {
    const explorer = catchSpecError(() => new Explorer(system, instance, size, solver.seed));
    if (explorer instanceof SpecError)
      throw new SpecError(
        `the spec fails with the constants ${JSON.stringify(size)}: ${explorer.message}\n${SIZE_ADVICE}`,
      );
    const { target } = explorer.model;
    const lemmas = createLemmas(explorer.model.instance, this.settings);
    const states = await compareWithReference(explorer, lemmas, () =>
      this.#report(`comparing the formulas with ${target}`),
    );
    this.compared.push({ target, states });
  }

  async #describeProof(task: Task, facts: readonly Fact[]): Promise<Conclusion> {
    const found = facts.filter(({ kind }) => kind === "found").map(({ holds }) => holds!);
    const lemmas = {
      written: facts.filter(({ kind }) => kind === "lemma").map(({ name }) => name),
      found: found.length,
      ...(found.length > 0 && { source: formatLemmas(task.system, found) }),
    };
    return { verdict: "proved", theorem: await stateTheorem(task, this.settings, facts), lemmas };
  }

  /** A step that breaks induction may be unreachable at its own size, and reachable at a larger one. */
  async #investigate(search: ProofSearch, failure: Failure): Promise<Conclusion> {
    const { system } = search.task;
    await this.#report("looking for a small step that breaks induction");
    const size = await findSmallestSize(search, failure);
    this.#checkedSizes.add(getSizeKey(system.size));
    const wanted = [
      ...[1, 2].flatMap((by) => growEach(system.size, by)),
      ...(size ? [0, 1, 2].map((by) => growAll(size, by)) : []),
      ...(search.suspectSize ? [search.suspectSize] : []),
    ];
    let refutation = await this.#checkSizes(adjustSizes(system, wanted));
    // While checks are cheap, they go on to larger sizes.
    const areCheap = () => this.checks.every(({ states }) => states <= MAX_CHEAP_STATES);
    for (let by = 3; !refutation && by <= MAX_GROWTH && areCheap(); by++)
      refutation = await this.#checkSizes(adjustSizes(system, growEach(system.size, by)));
    return refutation ?? { verdict: "unproved", ...(await explainFailure(search, failure, size)) };
  }

  async #checkSizes(sizes: readonly Size[]): Promise<Conclusion | undefined> {
    for (const size of sizes) {
      const sized = catchSpecError(() => resize(this.instance, size));
      if (sized instanceof SpecError || this.#checkedSizes.has(getSizeKey(size))) continue;
      this.#checkedSizes.add(getSizeKey(size));
      const refutation = await this.#check(sized, MAX_CHECKED_STATES);
      if (refutation) return { ...refutation, message: `${refutation.message}\n${SIZE_ADVICE}` };
    }
    return undefined;
  }
}

const SIZE_ADVICE =
  "If the spec is not meant for them, say so in the instance: proof: { assuming: (constants) => ... }.";

const describeError = (error: unknown): string => {
  if (error instanceof TooLargeError)
    return "the instance has too many keys, members or arguments to compare it with the formulas. Use smaller constants and ranges.";
  return error instanceof SpecError ? error.message : String((error as Error)?.stack ?? error);
};

const runAlone = async (
  instance: Instance<AnySpec>,
  options: ProveOptions,
): Promise<ProofResult> => {
  const startMs = performance.now();
  let run: ProofRun | undefined;
  let conclusion: Conclusion;
  try {
    run = new ProofRun(instance, resolveSettings(instance, options));
    conclusion = await run.run();
  } catch (error) {
    conclusion = { verdict: "error", message: describeError(error) };
  }
  return {
    schema: 1,
    target: instance?.target ?? "",
    ...conclusion,
    checks: run?.checks ?? [],
    compared: run?.compared ?? [],
    queries: run?.solver.queries ?? 0,
    seconds: (performance.now() - startMs) / 1000,
  };
};

let lastProof: Promise<unknown> = Promise.resolve();

/** Proofs share the table of terms and the solver's thread, so they take turns. */
export const runProof = (
  instance: Instance<AnySpec>,
  options: ProveOptions,
): Promise<ProofResult> => {
  const result = lastProof.then(() => runAlone(instance, options));
  lastProof = result;
  return result;
};
