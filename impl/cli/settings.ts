// Checks the settings that cannot change after a node's first start, and reports them as flags.

import { SpecError } from "../../specs/language/spec-error.ts";
import {
  type FixedSettings,
  requireSameSettings,
  SettingsError,
} from "../runtime/server/settings.ts";

/** @throws SpecError if the node in `data` was first started with different settings. */
export const checkFixedSettings = (data: string, settings: FixedSettings): void =>
  checkSettings(() => requireSameSettings(data, settings));

/** Runs a check, and reports its `SettingsError` as a mistake in the command. */
export const checkSettings = (check: () => void): void => {
  try {
    check();
  } catch (error) {
    if (!(error instanceof SettingsError)) throw error;
    throw new SpecError(error.option === undefined ? error.message : `--${error.message}`);
  }
};
