import { appendFileSync } from "node:fs";
import { SpecError } from "../../specs/language/spec-error.ts";
import { type CiFinding, collectFindings } from "../report/ci/findings.ts";
import { formatGithubAnnotations } from "../report/ci/github.ts";
import { formatJobSummary, type SummaryEntry } from "../report/ci/job-summary.ts";
import { formatJunitReport } from "../report/ci/junit.ts";
import { formatSarifReport } from "../report/ci/sarif.ts";
import type { Result } from "../result.ts";
import { isDocumentReporter, type ReporterName } from "./flags.ts";
import type { AnyInstance } from "./targets/module-exports.ts";
import { readVersion } from "./version.ts";

interface ReporterFlags {
  readonly reporter?: ReporterName;
  readonly json?: true;
}

/** Collects what CI services are told, and prints it at the end. On GitHub Actions there are annotations without being asked for. */
export class CiReporter {
  readonly #asked: ReporterFlags;
  readonly #annotates: boolean;
  readonly #root: string;
  /** The file whose text the page of a job shows. */
  readonly #summary: string | undefined;
  readonly #reported: SummaryEntry[] = [];

  constructor(asked: ReporterFlags, cwd: string, env: NodeJS.ProcessEnv) {
    if (asked.json && isDocumentReporter(asked.reporter))
      throw new SpecError(
        `--json and --reporter ${asked.reporter} both print to stdout: choose one`,
      );
    this.#asked = asked;
    this.#annotates = asked.reporter === "github" || env.GITHUB_ACTIONS === "true";
    this.#summary = this.#annotates ? env.GITHUB_STEP_SUMMARY || undefined : undefined;
    // GitHub takes paths from the top of the repository, wherever the step runs.
    this.#root = (env.GITHUB_ACTIONS === "true" && env.GITHUB_WORKSPACE) || cwd;
  }

  add(result: Result, instance: AnyInstance): void {
    if (!this.#annotates && this.#asked.reporter === undefined) return;
    this.#reported.push({
      result,
      findings: collectFindings(result, instance, this.#root),
      instance,
    });
  }

  end(): void {
    const { reporter, json } = this.#asked;
    const findings: readonly CiFinding[] = this.#reported.flatMap((one) => one.findings);
    if (this.#annotates) {
      const to = json || isDocumentReporter(reporter) ? process.stderr : process.stdout;
      for (const line of formatGithubAnnotations(findings)) to.write(`${line}\n`);
    }
    if (this.#summary !== undefined) this.#summarise(this.#summary);
    if (reporter === "junit") process.stdout.write(formatJunitReport(this.#reported));
    if (reporter === "sarif") process.stdout.write(formatSarifReport(findings, readVersion()));
  }

  /** Steps of a job share the file. That it cannot be written is no result of the check. */
  #summarise(file: string): void {
    try {
      appendFileSync(file, formatJobSummary(this.#reported));
    } catch (error) {
      process.stderr.write(
        `cannot write the summary for GitHub: ${error instanceof Error ? error.message : String(error)}\n`,
      );
    }
  }
}
