// Decides whether the command's reports are colored.
import { colorText } from "../../impl/cli/output.ts";
import { type Colors, NO_COLORS } from "../report/colors.ts";

const TERMINAL_COLORS: Colors = {
  good: (text) => colorText("green", text),
  bad: (text) => colorText("red", text),
  unsure: (text) => colorText("yellow", text),
  dim: (text) => colorText("dim", text),
};

/** Uses colors on a terminal unless they are disabled, and never for a pipe or file, even in CI. */
export const chooseColors = (
  stream: { readonly isTTY?: boolean },
  env: NodeJS.ProcessEnv,
): Colors => (stream.isTTY && !env.NO_COLOR && env.TERM !== "dumb" ? TERMINAL_COLORS : NO_COLORS);
