import { suggestion } from "../../../specs/language/nearest.ts";
import type { Messages } from "../../../specs/language/network.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Untyped } from "../definition/model.ts";
import type { NetworkSchema } from "../definition/schema.ts";
import { findMissingField, findUnknownField } from "../definition/unknown-field.ts";
import { type CollectionType, PlainCollection } from "./members.ts";

/** What every network can be asked. */
export abstract class PlainNetwork extends PlainCollection implements Messages<Untyped> {
  override has(message: Untyped): boolean {
    validateCompleteMessage(this.holding, message);
    return super.has(message);
  }

  where(fields: Untyped): readonly Untyped[] {
    validateQuery(this.holding, fields);
    const names = Object.keys(fields).filter((name) => fields[name] !== undefined);
    return this.distinct().filter((message: Untyped) =>
      names.every((name) => isDeepEqual(message[name], fields[name])),
    );
  }

  /** The messages that can be received now, of one type when one is given, in declared order. */
  receivable(type?: string): readonly Untyped[] {
    return type === undefined
      ? this.distinct()
      : this.distinct().filter((message: Untyped) => message.type === type);
  }

  protected distinct(): readonly Untyped[] {
    return this.kept.members;
  }
}

const validateQuery = ({ name, schema }: CollectionType, fields: Untyped): void => {
  const { shapes } = schema as NetworkSchema;
  const unknown = findUnknownField(shapes, fields);
  if (unknown === "type") throw createUnknownTypeError(`${name}.where`, shapes, fields.type);
  if (unknown !== undefined) {
    const names = suggestion(unknown, Object.keys(shapes[fields.type]), "fields");
    throw new SpecError(
      `${name}.where: ${fields.type} messages have no field ${unknown}; ${names}`,
    );
  }
};

const validateCompleteMessage = ({ name, schema }: CollectionType, message: Untyped): void => {
  const { shapes } = schema as NetworkSchema;
  const missing = findMissingField(shapes, message);
  if (missing === "type") throw createUnknownTypeError(`${name}.has`, shapes, Object(message).type);
  if (missing !== undefined)
    throw new SpecError(
      `${name}.has: the ${message.type} message has no ${missing}; to leave out fields, use ${name}.where`,
    );
};

const createUnknownTypeError = (
  verb: string,
  shapes: NetworkSchema["shapes"],
  type: unknown,
): SpecError =>
  new SpecError(
    `${verb}: unknown message type ${String(type)}; ${suggestion(String(type), Object.keys(shapes), "types")}`,
  );

const isDeepEqual = (a: Untyped, b: Untyped): boolean => {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length && names.every((name) => isDeepEqual(a[name], b[name]))
  );
};
