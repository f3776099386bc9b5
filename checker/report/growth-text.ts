// Formats what multiplies the states of a search, and what to try.
import type { Result } from "../result.ts";
import { escapeControlCharacters, formatCount, type Row } from "./text-layout.ts";

export const buildGrowthRows = ({ growth, resetAdvice, states, merged }: Result): Row[] => {
  if (resetAdvice !== undefined) return [["try", escapeControlCharacters(resetAdvice)]];
  if (growth === undefined || growth.factors.length === 0) return [];
  const { advice, isMerged } = growth;
  // A variable that is the whole state multiplies it by the number of states. Only its fields say more.
  const hasFields = (name: string) => growth.factors.some(({ of }) => of.startsWith(`${name}.`));
  const factors = growth.factors.filter(
    ({ of, factor }) => factor < growth.states || !hasFields(of),
  );
  const isSample = growth.states < (isMerged && merged ? merged.states : states);
  const width = factors[0].factor.toFixed(1).length;
  const lines = [
    `what multiplies the ${isSample ? "first " : ""}${formatCount(growth.states, isMerged ? "merged state" : "state")}`,
    ...factors.map(
      ({ of, kind, factor, values }) =>
        `${factor.toFixed(1).padStart(width)} times  ${kind} ${escapeControlCharacters(of)}, with ${formatCount(values, "value")}`,
    ),
  ];
  return [
    ["growth", lines.join("\n")],
    ...advice.map((text): Row => ["try", escapeControlCharacters(text)]),
  ];
};
