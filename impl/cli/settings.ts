// The settings that a node keeps, and what is wrong with them in words of the command line.

import { SpecError } from "../../specs/language/spec-error.ts";
import {
  type FixedSettings,
  requireSameSettings as require,
  SettingsError,
} from "../runtime/server/settings.ts";

export {
  type FixedSettings as Settings,
  saveSettings as keep,
} from "../runtime/server/settings.ts";

/** @throws SpecError when the node was started with other settings before. */
export const requireSame = (data: string, settings: FixedSettings): void => {
  try {
    require(data, settings);
  } catch (error) {
    if (!(error instanceof SettingsError)) throw error;
    throw new SpecError(error.option === undefined ? error.message : `--${error.message}`);
  }
};
