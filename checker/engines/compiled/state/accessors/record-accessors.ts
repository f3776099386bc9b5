// Records: classes whose getters and setters read and write the words, made once for each shape of record.
import { isDense, isScalar, type Schema } from "../../../../model/schema/schema.ts";
import { readFrom, writeTo } from "../encoding/bit-fields.ts";
import type { Codec } from "../encoding/codec.ts";
import { SpecRuleError, throwUncatchable } from "../encoding/errors.ts";
import type { ValueLayout } from "../encoding/layout.ts";
import { type WordStore } from "../encoding/words.ts";
import { RankSource } from "./rank-source.ts";
import { getId } from "./specialize.ts";

/** A member of a record: a value in the words, an array read through its face, or a part with a face of its own, which may be assigned. */
export type RecordMember =
  | { readonly name: string; readonly value: ValueLayout }
  | { readonly name: string; readonly array: { read(): unknown; assign?(value: unknown): void } }
  | { readonly name: string; readonly part: object; readonly assign?: (value: unknown) => void };

/** How the rank `n` of a narrow value becomes the value. */
const decodeSource = (schema: Schema, f: string): string => {
  if (!isScalar(schema)) return `this.#values${f}(n)`;
  if (isDense(schema)) return "n";
  if (schema.kind === "range") return `n + this.#least${f}`;
  if (schema.kind === "boolean") return "n === 1";
  if (schema.kind === "optional" && isDense({ ...schema, values: schema.values.slice(1) }))
    return "n === 0 ? null : n - 1";
  return `this.#table${f}[n]`;
};

const isWide = (place: ValueLayout) => place.fields.length > 1;

/** The text of one member: its private fields, what sets them up from `m`, and its accessors. */
const memberSource = (
  member: RecordMember,
  i: number,
  isDraft: boolean,
): { fields: string; setUp: string; accessors: string } => {
  const f = String(i);
  const name = JSON.stringify(member.name);
  if ("part" in member && member.assign) {
    const accessors = `get ${name}() { return this.#part${f}; } set ${name}(v) { this.#assign${f}(v); }`;
    return {
      fields: `#part${f}; #assign${f};`,
      setUp: `this.#part${f} = m[${i}].part; this.#assign${f} = m[${i}].assign;`,
      accessors,
    };
  }
  if ("part" in member) return { fields: "", setUp: "", accessors: "" };
  if ("array" in member) {
    const set = isDraft ? `set ${name}(v) { this.#array${f}.assign(v); }` : "";
    return {
      fields: `#array${f};`,
      setUp: `this.#array${f} = m[${i}].array;`,
      accessors: `get ${name}() { return this.#array${f}.read(); } ${set}`,
    };
  }
  const { schema } = member.value;
  if (isWide(member.value)) {
    const set = isDraft ? `set ${name}(v) { this.#wide${f}.write(v); }` : "";
    return {
      fields: `#wide${f};`,
      setUp: `this.#wide${f} = wide(m[${i}].value);`,
      accessors: `get ${name}() { return this.#wide${f}.read(); } ${set}`,
    };
  }
  const source = new RankSource();
  const rank = isDraft ? source.statements(schema, "v", "rank", `refuse(${name}, v);`) : "";
  const number = `read(this.#word${f}, this.#shift${f}, this.#mask${f})`;
  const decoded = decodeSource(schema, f);
  const put = `write(this.#word${f}, this.#shift${f}, this.#mask${f}, rank);`;
  return {
    fields: `#word${f}; #shift${f}; #mask${f}; #least${f}; #table${f}; #values${f}; #p${f}; #c${f};`,
    setUp: `{ const { fields: [at], schema, codec } = m[${i}].value;
      this.#word${f} = at.word; this.#shift${f} = at.shift; this.#mask${f} = 2 ** at.width - 1;
      this.#least${f} = schema.values ? schema.values[0] : 0; this.#table${f} = schema.values; this.#values${f} = remembered(codec);
      ${isDraft ? `[this.#p${f}, this.#c${f}] = ranking(schema);` : ""} }`,
    accessors: `get ${name}() { const n = ${number}; return ${decoded}; }
      ${isDraft ? `set ${name}(v) { const p = this.#p${f}, c = this.#c${f}; ${rank} ${put} }` : ""}`,
  };
};

const createWideAccessor = (store: WordStore) => (place: ValueLayout) => {
  const ranks: number[] = [];
  return {
    read: () =>
      place.codec.join(
        place.fields.map((field) => readFrom(store, field)),
        0,
      ),
    write: (value: unknown) => {
      if (!place.codec.split(value, ranks, 0))
        throwUncatchable(new SpecRuleError("a value outside its domain"));
      place.fields.forEach((field, i) => {
        writeTo(store, field, ranks[i]);
      });
    },
  };
};

/** Composite values made once each; scalars are read from their table instead. */
const memoizeUnrank = (codec: Codec) => {
  const values = new Map<number, unknown>();
  return (rank: number) => {
    if (!values.has(rank)) values.set(rank, codec.unrank(rank));
    return values.get(rank);
  };
};

const getRankTables = (schema: Schema) => {
  const source = new RankSource();
  source.statements(schema, "v", "rank", "");
  return [source.sizes, source.codecs];
};

// The reference engine reports this only when the effect has ended, where the spec cannot catch it.
const rejectValue = (name: string, value: unknown): never =>
  throwUncatchable(
    new SpecRuleError(`${name} was set to a value outside its domain: ${String(value)}`),
  );

/** Makes a subclass put its private fields on the given object. */
class Adopter {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is the only way to add private fields to an existing object.
    return target;
  }
}

const classSource = (members: readonly RecordMember[], isDraft: boolean): string => {
  const sources = members.map((member, i) => memberSource(member, i, isDraft));
  return `return class extends Adopter {
    ${sources.map(({ fields }) => fields).join(" ")}
    constructor(target, m) {
      super(target);
      ${sources.map(({ setUp }) => setUp).join("\n")}
    }
    ${sources.map(({ accessors }) => accessors).join("\n")}
  };`;
};

const classes = new Map<string, new (target: object, members: readonly RecordMember[]) => object>();

/**
 * Turns an empty object into the face of a record over a store. The members become own, enumerable properties, as in the reference
 * engine, so that Object.keys, spread, for...in, JSON.stringify and isDeepStrictEqual read them through the store.
 */
export const createRecordAccessor = (
  target: object,
  members: readonly RecordMember[],
  store: WordStore,
  isDraft: boolean,
): object => {
  const source = classSource(members, isDraft);
  const key = `${getId(store)} ${source}`;
  let Face = classes.get(key);
  if (!Face) {
    const needed = {
      read: store.read,
      write: store.write,
      Adopter,
      refuse: rejectValue,
      wide: createWideAccessor(store),
      remembered: memoizeUnrank,
      ranking: getRankTables,
    };
    Face = new Function(...Object.keys(needed), `"use strict"; ${source}`)(
      ...Object.values(needed),
    ) as typeof Face & object;
    classes.set(key, Face);
  }
  const face = new Face(target, members);
  for (const member of members) {
    const isFixed = "part" in member && !member.assign;
    const descriptor = isFixed
      ? { value: member.part }
      : Object.getOwnPropertyDescriptor(Face.prototype, member.name);
    Object.defineProperty(face, member.name, { ...descriptor, enumerable: true });
  }
  return Object.freeze(face);
};
