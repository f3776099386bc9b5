import { suggestion } from "../../../specs/language/nearest.ts";
import type { Messages } from "../../../specs/language/network.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Loose } from "../definition/model.ts";
import type { NetworkSchema } from "../definition/schema.ts";
import { missingField, unknownField } from "../definition/unknown-field.ts";
import { type Holding, Members } from "./members.ts";

/** What every network can be asked. */
export abstract class PlainMessages extends Members implements Messages<Loose> {
  override has(message: Loose): boolean {
    mustBeComplete(this.holding, message);
    return super.has(message);
  }

  where(fields: Loose): readonly Loose[] {
    mustBeKnown(this.holding, fields);
    const names = Object.keys(fields).filter((name) => fields[name] !== undefined);
    return this.distinct().filter((message: Loose) =>
      names.every((name) => same(message[name], fields[name])),
    );
  }

  /** The messages that can be received now, of one type when one is given, in declared order. */
  receivable(type?: string): readonly Loose[] {
    return type === undefined
      ? this.distinct()
      : this.distinct().filter((message: Loose) => message.type === type);
  }

  protected distinct(): readonly Loose[] {
    return this.kept.members;
  }
}

const mustBeKnown = ({ name, schema }: Holding, fields: Loose): void => {
  const { shapes } = schema as NetworkSchema;
  const unknown = unknownField(shapes, fields);
  if (unknown === "type") throw unknownType(`${name}.where`, shapes, fields.type);
  if (unknown !== undefined) {
    const names = suggestion(unknown, Object.keys(shapes[fields.type]), "fields");
    throw new SpecError(
      `${name}.where: ${fields.type} messages have no field ${unknown}; ${names}`,
    );
  }
};

const mustBeComplete = ({ name, schema }: Holding, message: Loose): void => {
  const { shapes } = schema as NetworkSchema;
  const missing = missingField(shapes, message);
  if (missing === "type") throw unknownType(`${name}.has`, shapes, Object(message).type);
  if (missing !== undefined)
    throw new SpecError(
      `${name}.has: the ${message.type} message has no ${missing}; to leave out fields, use ${name}.where`,
    );
};

const unknownType = (verb: string, shapes: NetworkSchema["shapes"], type: unknown): SpecError =>
  new SpecError(
    `${verb}: unknown message type ${String(type)}; ${suggestion(String(type), Object.keys(shapes), "types")}`,
  );

const same = (a: Loose, b: Loose): boolean => {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => same(a[name], b[name]));
};
