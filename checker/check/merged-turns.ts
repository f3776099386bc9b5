// A search with merged messages that advances in turns beside an exact one, and may go on after it.
// It holds no reference to the exact search, so that one's memory can be freed before the last turn.
import type { MergedSearch } from "../engines/merged/merged-search.ts";
import { findRefusal } from "../engines/merged/refusals.ts";
import type { Model } from "../model/definition/model.ts";
import type { CheckOptions, MergedReport } from "../result.ts";
import { runSearch, type SearchOutcome } from "../search/run-search.ts";
import { skipSeconds } from "./engine-run.ts";
import { type Evidence, findError, getStopReason } from "./evidence.ts";
import {
  addMergedEvidence,
  buildMergedReport,
  isFullyDecided,
  listDecided,
} from "./merged-evidence.ts";
import { addSideViolations, mayReport } from "./side-violations.ts";

export class MergedTurns {
  /** False once the search has nothing more to give. */
  canGoOn: boolean;
  readonly #model: Model;
  readonly #options: CheckOptions;
  readonly #decidedElsewhere = new Set<string>();
  #search: MergedSearch | undefined;
  #ending: SearchOutcome = "turnOver";
  #isReleased = false;
  #areRealLoopsKnown = false;

  constructor(model: Model, options: CheckOptions) {
    this.canGoOn = findRefusal(model) === undefined;
    this.#model = model;
    this.#options = options;
  }

  get bytes(): number {
    return this.#isReleased ? 0 : (this.#search?.bytes ?? 0);
  }

  /** Whether it has given up its states for lack of memory. Another turn starts from the beginning. */
  get isReleased(): boolean {
    return this.#isReleased;
  }

  /** Whether it has found a violation or an error that ends the check. */
  get hasFailure(): boolean {
    return (
      this.#search !== undefined &&
      (this.#ending === "violated" || typeof this.#ending === "object")
    );
  }

  /** Whether the two searches together have left nothing open. */
  get isDecided(): boolean {
    const report = this.buildReport();
    return report !== undefined && isFullyDecided(report);
  }

  buildReport(): MergedReport | undefined {
    return (
      this.#search && buildMergedReport(this.#model, this.#search, this.#ending === "exhausted")
    );
  }

  /** Records what the exact search has decided, so that no more work goes into it. */
  noteDecided(names: Iterable<string>): void {
    for (const name of names) this.#decidedElsewhere.add(name);
  }

  release(): void {
    this.#search?.release();
    this.#isReleased = this.#search !== undefined;
  }

  /** Searches until its work in all turns reaches `maxWork`. Returns the seconds of this turn. */
  async take(maxWork: number, limits: CheckOptions): Promise<number> {
    const { MergedSearch } = await import("../engines/merged/merged-search.ts");
    if (this.#search === undefined || this.#isReleased)
      this.#search = new MergedSearch(this.#model, this.#options.properties !== undefined);
    const search = this.#search;
    this.#isReleased = false;
    search.decidedElsewhere = this.#decidedElsewhere;
    search.areRealLoopsKnown = this.#areRealLoopsKnown;
    search.maxWork = maxWork;
    const { ending, seconds } = await runSearch(search, limits);
    this.#ending = ending;
    const keepsStates = ending === "turnOver" || ending === "states";
    if (!keepsStates) this.release();
    this.canGoOn = keepsStates || ending === "memory";
    if (this.hasFailure && !this.#mayReportFailure(search)) this.#search = undefined;
    return seconds;
  }

  #mayReportFailure(search: MergedSearch): boolean {
    if (search.findings.length > 0)
      return mayReport(this.#model, this.#options, search.findings, (name) =>
        search.isProved(name),
      );
    // A plain check leaves an error of the spec to the exact search, which has a shortest trace to it.
    const { verdict = "verified" } = this.#model.instance.options.expect ?? {};
    return this.#options.engine === "auto" && verdict === "verified";
  }

  /** Searches on after the exact search has ended. A limit that stops it is that of the check. */
  async goOnAlone(exact: Evidence, limits: CheckOptions): Promise<Evidence> {
    const evidence = await this.#takeAfter(exact, Number.POSITIVE_INFINITY, limits);
    return this.addTo({ ...evidence, ending: getStopReason(this.#ending) ?? exact.ending });
  }

  /** Takes one more turn after the exact search has ended. The check keeps that search's ending. */
  async takeLastTurn(exact: Evidence, maxWork: number, limits: CheckOptions): Promise<Evidence> {
    return this.addTo(await this.#takeAfter(exact, maxWork, limits));
  }

  async #takeAfter(exact: Evidence, maxWork: number, limits: CheckOptions): Promise<Evidence> {
    this.noteDecided(listDecided(this.#model, exact));
    this.#areRealLoopsKnown = exact.ending === "exhausted";
    const seconds = await this.take(maxWork, skipSeconds(limits, exact.seconds));
    return { ...exact, seconds: exact.seconds + seconds };
  }

  /** Adds what this search knows to the evidence of the exact one, where that has left something open. */
  addTo(exact: Evidence): Evidence {
    const search = this.#search;
    if (search === undefined || !isOpen(exact, this.#options)) return exact;
    const error = typeof this.#ending === "object" && findError(this.#model, search, this.#ending);
    if (error) return { ...exact, error };
    if (this.hasFailure)
      return addSideViolations({ ...exact, ending: "violated" }, search.findings, "mergedMessages");
    this.noteDecided(listDecided(this.#model, exact));
    // Without `keepGoing`, a limit may have stopped the search on its way to the expected violation.
    const findings = this.#options.keepGoing ? search.findings : [];
    if (findings.length < search.findings.length) return exact;
    const violated = addSideViolations(exact, findings, "mergedMessages");
    return addMergedEvidence(this.#model, violated, search, this.buildReport()!);
  }
}

/** Whether another search could still add to the evidence. */
export const isOpen = (evidence: Evidence, { keepGoing }: CheckOptions): boolean => {
  const { error, mistake, violations, ending, openReason } = evidence;
  if (error !== undefined || mistake !== undefined || (violations.length > 0 && !keepGoing))
    return false;
  return ending === "decided" || getStopReason(ending) !== undefined || openReason !== undefined;
};
