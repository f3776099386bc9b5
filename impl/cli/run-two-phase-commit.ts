// `quorate run two-phase-commit`: starts the coordinator or a store, depending on `--id`.
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { replaceableCoordinator, replaceableStore } from "../commit/two-phase-commit/commit.ts";
import { commitConfig } from "../commit/two-phase-commit/config.ts";
import { commitSettings } from "../commit/two-phase-commit/embedded.ts";
import { commitSchema } from "../commit/two-phase-commit/schema.ts";
import { requireNoWorkRuns } from "../commit/two-phase-commit/work-runs.ts";
import { parseFlags } from "../kit/flags.ts";
import type { FieldTypes } from "../kit/schema.ts";
import { buildNodeOptions } from "../kit/start.ts";
import type { RunCommitFlags } from "./node-options.ts";
import { DEFAULT_CLUSTER, parseMembers, requireFlag, withFlagErrors } from "./parse-flags.ts";
import { serve } from "./serve.ts";
import { checkSettings } from "./settings.ts";

const { participants: _participants, ...settings } = commitSchema.config;

/** The settings that become flags. The participants come from `--peers`. */
export const commitFields: FieldTypes = settings;

export const runTwoPhaseCommit = async (
  _: readonly string[],
  flags: RunCommitFlags,
): Promise<number> => {
  const { self, nodes, peers, listen } = parseMembers(flags);
  const data = requireFlag(flags.data, `--data data/${self}`);
  // Commander adds the text of each schema flag to the declared flags.
  const texts = flags as Readonly<Record<string, string | undefined>>;
  const coordinator = requireFlag(texts.coordinator, `--coordinator ${nodes[0]}`);
  if (!nodes.includes(coordinator))
    throw new SpecError(
      `--coordinator: ${JSON.stringify(coordinator)} is not listed in --peers; ${suggestion(coordinator, nodes, "nodes")}`,
    );
  const participants = nodes.filter((node) => node !== coordinator);
  if (participants.length === 0)
    throw new SpecError(
      `--peers: expected at least one store beside the coordinator ${coordinator}`,
    );
  const config = withFlagErrors(() =>
    commitConfig({
      ...parseFlags(commitFields, texts),
      coordinator,
      participants,
      ...(flags.takeOver === undefined ? {} : { takesOverAfter: flags.takeOver }),
    }),
  );
  checkSettings(() => requireNoWorkRuns(data));
  const cluster = flags.cluster ?? DEFAULT_CLUSTER;
  const replace = flags.replace ?? false;
  const initialise = replace || (flags.initialise ?? false);
  const protocol = self === coordinator ? replaceableCoordinator : replaceableStore;
  const options = buildNodeOptions(protocol, {
    config,
    cluster,
    self,
    peers,
    listen,
    data,
    initialise,
    replace,
  });
  return serve(options, commitSettings(config), flags);
};
