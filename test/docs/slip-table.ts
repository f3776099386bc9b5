// The section of the conformance table that lists the operators' slips.
import { DEPLOYMENTS } from "../impl/procedures/slips/deployments.ts";
import { ALL } from "../impl/procedures/slips/services.ts";
import { type Slip, UNDETECTABLE } from "../impl/procedures/slips/slip.ts";
import { SLIPS } from "../impl/procedures/slips/slips.ts";
import { markdownTable } from "../tables.ts";

const formatNames = (names: readonly string[]): string =>
  names.map((name) => `\`${name}\``).join(", ");

const formatServices = ({ services }: Slip): string => {
  const others = ALL.filter((name) => !services.includes(name));
  if (others.length === 0) return "all";
  return others.length < services.length ? `all but ${formatNames(others)}` : formatNames(services);
};

const formatOutcome = ({ undetectable, cause }: Slip): string => {
  if (undetectable === undefined) return cause ? "harmless, or reported" : "harmless";
  const anchor = UNDETECTABLE[undetectable].toLowerCase().replaceAll(" ", "-");
  return `[may mislead clients](../../how-to/slips.md#${anchor})`;
};

export const renderSlips = (): string => `## Slips of operators

Another test makes each of these [slips](../../how-to/slips.md) in a virtual cluster that has acknowledged writes, and then undoes it. Every earlier write must return. A slip is *reported* if a node names its cause in a refusal, an alarm or a warning, and no client gets a wrong answer. The test also runs ${DEPLOYMENTS.length} correct deployments that resemble slips, and must keep working.

The services are ${formatNames(ALL)}. CI runs one for each row, and \`npm run conformance -- cluster/slips\` runs all.

${markdownTable(
  ["slip", "services", "outcome"],
  SLIPS.map((slip) => [slip.name, formatServices(slip), formatOutcome(slip)]),
)}`;
