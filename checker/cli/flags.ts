// What the options of each command say, once they are read.

import type { CommonFlags } from "../../impl/cli/command-table.ts";
import type { Guide } from "../simulate/guide.ts";
import type { FormatName } from "./format-name.ts";
import type { ReporterName } from "./reporter-name.ts";

export interface ListFlags extends CommonFlags {
  readonly json?: true;
}
export interface SearchFlags extends CommonFlags {
  readonly states?: number;
  readonly memory?: number;
  readonly time?: number;
  readonly workers?: number;
  readonly engine?: "compiled" | "reference";
  readonly symmetry?: true;
}
export interface CheckFlags extends SearchFlags {
  readonly constants?: object;
  readonly property?: readonly string[];
  readonly mutant?: string;
  readonly all?: true;
  readonly keepGoing?: true;
  readonly json?: true;
  readonly hash?: true;
  readonly checkpoint?: string;
  readonly cluster?: string;
  readonly store?: string;
  readonly compress?: true;
  readonly partialOrder?: true;
  readonly profile?: true;
  readonly hide?: readonly string[];
  readonly html?: string;
  readonly format?: FormatName;
  readonly watch?: true;
  readonly reporter?: ReporterName;
}

export interface WorkerFlags extends CommonFlags {
  readonly cluster?: string;
  readonly store?: string;
  readonly memory?: number;
}

/** Lines of a source file, which is named by the end of its path. */
export interface SourceRange {
  readonly file: string;
  readonly firstLine: number;
  readonly lastLine: number;
}

export interface MutantsFlags extends SearchFlags {
  readonly auto?: true;
  readonly at?: readonly SourceRange[];
  readonly json?: true;
}

/** `auto`: vitest where the project has it. */
export type TestRunner = "auto" | "vitest" | "node";

export interface ReplayFlags extends CommonFlags {
  readonly emitTest?: TestRunner | true;
  readonly hide?: readonly string[];
  readonly html?: string;
  readonly format?: FormatName;
}

export interface ExploreFlags extends CommonFlags {
  readonly constants?: object;
  readonly mutant?: string;
  readonly port?: number;
  readonly open?: true;
  readonly text?: true;
}

export interface SimulateFlags extends CommonFlags {
  readonly hide?: readonly string[];
  readonly seed?: number;
  readonly runs?: number;
  readonly depth?: number;
  readonly guide?: Guide;
  readonly run?: number;
  readonly time?: number;
  readonly memory?: number;
  readonly property?: readonly string[];
  readonly mutant?: string;
  readonly constants?: object;
  readonly json?: true;
}
