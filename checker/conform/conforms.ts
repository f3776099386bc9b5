import type { AnySpec, Instance, Mapping } from "../../specs/language/index.ts";
import type { Happened } from "../../specs/language/mapping.ts";
import { listMembers, rejectUnknownMembers } from "../../specs/language/members.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { ConformOptions, ConformResult, Inconclusive } from "./conform-result.ts";
import { DEFAULT_SAMPLES, measureCoverage } from "./coverage.ts";
import { type ConformSystem, ImplementationGraph } from "./implementation.ts";
import { ProductSearch } from "./product.ts";
import { MappingAdapter } from "./sight.ts";
import { Tracker } from "./tracker.ts";

const SLICE_MS = 50;
type StopReason = "exhausted" | "diverged" | "states" | "time" | "interrupted";

const OPTIONS = listMembers<ConformOptions>({
  states: true,
  seconds: true,
  candidates: true,
  samples: true,
  eager: true,
  signal: true,
  onProgress: true,
});

/**
 * Checks that every run of a system is a run of the spec, as the mapping sees it. The instance's own bounds do not apply.
 *
 * The system is explored breadth first, so a divergence is found on a shortest run. The system must be deterministic: its
 * successors depend on the state alone. If it throws while it lists them, that is a divergence, too.
 * @throws SpecError if the spec, the mapping or an option is wrong. Errors of the mapping are passed on.
 */
export const conforms = async <D extends AnySpec, State, T extends Happened>(
  instance: Instance<D>,
  system: ConformSystem<State, T>,
  mapping: NoInfer<Mapping<D, State, T>>,
  options: ConformOptions = {},
): Promise<ConformResult> => {
  validateOptions(options);
  const { hidden, maxHidden } = mapping;
  const { candidates, eager } = options;
  const tracker = new Tracker(instance, { hidden, maxHidden, candidates, eager });
  const implementation = new ImplementationGraph(
    system,
    new MappingAdapter(tracker, mapping as unknown as Mapping<AnySpec, State, T>),
  );
  const clock = { spent: 0 };
  const explore = () =>
    runSearch(new ProductSearch(tracker, implementation), implementation, options, clock);
  let explored = await explore();
  if (explored.product.needsEager) {
    tracker.settings = { ...tracker.settings, eager: true };
    tracker.forget([]);
    explored = await explore();
  }
  return buildResult(
    tracker,
    implementation,
    explored.product,
    explored.ending,
    options,
    clock.spent / 1_000,
  );
};

const validateOptions = (options: ConformOptions): void => {
  rejectUnknownMembers("the options of conforms", options, OPTIONS);
  for (const name of ["states", "seconds", "samples"] as const) {
    const limit = options[name];
    if (limit !== undefined && !(limit >= 0))
      throw new SpecError(`the option ${name}: expected a number of at least 0, got ${limit}.`);
  }
};

/** In slices, so that signals and whoever waits have their turn. */
const runSearch = async <State, T extends Happened>(
  product: ProductSearch<State, T>,
  implementation: ImplementationGraph<State, T>,
  options: ConformOptions,
  clock: { spent: number },
): Promise<{ readonly product: ProductSearch<State, T>; readonly ending: StopReason }> => {
  const {
    states = Number.POSITIVE_INFINITY,
    seconds = Number.POSITIVE_INFINITY,
    signal,
    onProgress,
  } = options;
  const timed = <R>(work: () => R): R => {
    const start = performance.now();
    try {
      return work();
    } finally {
      clock.spent += performance.now() - start;
    }
  };
  timed(() => product.begin());
  for (;;) {
    if (signal?.aborted) return { product, ending: "interrupted" };
    if (clock.spent >= seconds * 1_000) return { product, ending: "time" };
    const came = timed(() => product.advance(SLICE_MS, states));
    if (came === "full") return { product, ending: "states" };
    if (came !== "more") return { product, ending: came };
    const { size, depth, queue } = product;
    const { size: found, transitions } = implementation;
    onProgress?.({
      states: found,
      transitions,
      product: size,
      depth,
      queue,
      seconds: clock.spent / 1_000,
    });
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
};

const buildResult = <State, T extends Happened>(
  tracker: Tracker,
  implementation: ImplementationGraph<State, T>,
  product: ProductSearch<State, T>,
  ending: StopReason,
  { samples = DEFAULT_SAMPLES }: ConformOptions,
  seconds: number,
): ConformResult => {
  const because = findInconclusiveReason(product, ending);
  const divergence = product.divergence ?? product.abandoned;
  return {
    schema: 1,
    target: tracker.model.target,
    verdict: product.divergence ? "diverges" : because ? "inconclusive" : "conforms",
    ...(because === undefined ? {} : { because }),
    states: implementation.size,
    transitions: implementation.transitions,
    product: product.size,
    depth: product.depth,
    cut: { ...implementation.cut },
    eager: tracker.settings.eager,
    seconds,
    ...measureCoverage(tracker, product, samples),
    ...(divergence === undefined ? {} : { divergence }),
  };
};

const findInconclusiveReason = <State, T extends Happened>(
  product: ProductSearch<State, T>,
  ending: StopReason,
): Inconclusive | undefined => {
  if (product.divergence) return undefined;
  if (ending !== "exhausted" && ending !== "diverged") return ending;
  if (product.abandoned) return "candidates";
  return product.tally.isVacuous ? "nothing-matched" : undefined;
};
