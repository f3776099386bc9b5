// What a command that checks many targets and its threads say to each other.

import type { InstanceLocator } from "../loader/instance-locator.ts";
import type { CheckOptions, Progress, Result } from "../result.ts";

/** Options that can be handed over. */
export type CloneableOptions = Omit<CheckOptions, "signal" | "onProgress">;

export type ToTargetWorker =
  | { readonly kind: "check"; readonly where: InstanceLocator; readonly options: CloneableOptions }
  | { readonly kind: "abort" };

/** What a spec has printed meanwhile, and where to. */
export type CapturedOutput = readonly (readonly [to: "stdout" | "stderr", text: string])[];

export type FromTargetWorker =
  | { readonly kind: "progress"; readonly progress: Progress }
  | {
      readonly kind: "checked";
      readonly result: Result;
      readonly stack: string | undefined;
      readonly printed: CapturedOutput;
    }
  | { readonly kind: "unfound" };
