// Lists the functions of a model that get a read-only state. Effects get a draft instead.
import type { Untyped } from "../schema/schema.ts";
import type { Model, ModelAction } from "./model.ts";

type StateReader = (...args: Untyped[]) => unknown;

const listActionReaders = ({ conditions, parameters }: ModelAction): StateReader[] => [
  ...conditions.map(({ holds }) => holds),
  ...parameters.flatMap(({ source }) => (source.kind === "from" ? [source.from] : [])),
];

export const listStateReaders = (model: Model): StateReader[] => {
  const { invariants, witnesses, within, allow } = model;
  // The step property of a refinement passes the state only to its mapping.
  const steps = model.steps.map(({ holds, refines }) => refines?.mapping ?? holds);
  return [
    ...model.actions.flatMap(listActionReaders),
    ...[...invariants, ...witnesses, ...within, ...allow].map(({ holds }) => holds),
    ...steps,
    ...[...model.refinements, ...model.fairRefinements].map(({ mapping }) => mapping),
    ...model.liveness.map(({ of }) => of),
    ...(model.terminal ? [model.terminal] : []),
  ];
};
