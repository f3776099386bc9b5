import { getMessageSchema } from "../definition/message-schema.ts";
import type { Arguments, Model, ModelAction, ParameterSource } from "../definition/model.ts";
import type { Schema } from "../definition/schema.ts";
import { formatValue } from "./show.ts";

/** The schema of what a parameter can be. */
export const getParameterSchema = (source: ParameterSource): Schema => {
  switch (source.kind) {
    case "domain":
      return source.domain;
    case "drawn":
      return getMessageSchema(source.network);
    case "from":
      return source.of;
  }
};

/** A step as errors name it: `raft.timeout(i=server1)`. */
export const formatStep = (
  { spec }: Model,
  { name, parameters }: ModelAction,
  args: Arguments,
): string =>
  `${spec.name}.${name}(${parameters.map((parameter) => `${parameter.name}=${formatValue(getParameterSchema(parameter.source), args[parameter.name])}`).join(", ")})`;
