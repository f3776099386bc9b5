import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { ConformResult } from "../conform/conform-result.ts";
import type { ToursResult } from "../conform/tours/replay-tours.ts";
import type { RunReport } from "../conform/watch.ts";
import { findInstanceModule } from "./around.ts";
import { formatConformResult, formatRunReport } from "./conform-lines.ts";
import type { ConformanceContext } from "./conform-surroundings.ts";
import { formatToursResult } from "./conform-tours.ts";
import { findThrowLocation } from "./error-place.ts";
import { createOriginalTextFinder } from "./original.ts";
import { NO_COLORS } from "./paint.ts";

type AnyInstance = Instance<AnySpec>;

/** What came of `conforms`, for a reader: the run to a divergence and what the spec allows there; or what was matched, and how often. */
export const conformanceText = (instance: AnyInstance, result: ConformResult): string =>
  formatConformResult(result, createPlainContext(instance)).join("\n");

/** What a run came to that was followed by `watch` or by a `Matcher`: the divergence with the steps before it; or what was matched. */
export const runText = (instance: AnyInstance, report: RunReport): string =>
  formatRunReport(instance.target, report, createPlainContext(instance)).join("\n");

/** What came of `replayTours`: the test that the implementation fails and where it differs; or how much of the graph it was led along. */
export const toursText = (instance: AnyInstance, result: ToursResult): string =>
  formatToursResult(result, createPlainContext(instance)).join("\n");

const createPlainContext = (instance: AnyInstance): ConformanceContext => ({
  colors: NO_COLORS,
  spec: instance.spec,
  locateError: (stack) => findThrowLocation(stack, process.cwd()),
  findOriginal: createOriginalTextFinder(findInstanceModule(instance)),
});
