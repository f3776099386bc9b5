// Measures whole commands on a system, in turn with the same design as a spec.
import { median } from "./figures.ts";
import { measureCheck, withProjects } from "./projects.ts";
import { readSpecs } from "./realistic.ts";
import { abbreviate, formatTable } from "./table.ts";
import { formatVerdict } from "./targets.ts";

const MAX_RATIO = 1.3;

const ROWS = [
  { name: "to a verdict", size: "small", args: [] },
  {
    name: "the exact search",
    size: "large",
    args: ["--engine", "compiled", "--states", "1000000"],
  },
];

export const benchSystems = (runs: number): string => {
  const costs = withProjects(readSpecs(), undefined, ([project]) =>
    ROWS.map(({ size, args }) => {
      const measure = (form: string) =>
        measureCheck(project, [`./systems.specs.ts#${size}${form}`, "--workers", "1", ...args]);
      const pairs = Array.from({ length: runs }, () => ["System", "Spec"].map(measure));
      return [0, 1].map((i) => median(pairs, (pair) => pair[i].cpuSeconds)[i]);
    }),
  );
  const lines = costs.map(([system, spec], i) => [
    ROWS[i].name,
    `${system.verdict}, ${spec.verdict}`,
    ...[system, spec].flatMap((cost) => [abbreviate(cost.states), cost.cpuSeconds.toFixed(1)]),
  ]);
  const targets = costs.map(([system, spec], i) => {
    const ratio = system.cpuSeconds / spec.cpuSeconds;
    const text = `${ROWS[i].name}: a system takes ${ratio.toFixed(2)} times as long as a spec; the target is ${MAX_RATIO}`;
    return formatVerdict(ratio <= MAX_RATIO, text);
  });
  const heading = [
    "offered edits",
    "verdicts",
    "system's states",
    "CPU s",
    "spec's states",
    "CPU s",
  ];
  return [formatTable([heading, ...lines]), ...targets].join("\n");
};
