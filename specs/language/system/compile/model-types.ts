// Gives the checker its own types for those of a system. A list or a set has no limit in a running node, so the checker
// gives it one more place than its `atMost`, and a bound cuts the search there (bounds.ts).
import { mapValues } from "../../generated.ts";
import { tuple, variants } from "../../types/composite.ts";
import { oneOf, optional, range } from "../../types/domain.ts";
import { isDeclaredPartial } from "../../types/map-type.ts";
import { listOf, mapOf, partialMapOf, record, setOf } from "../../types/state.ts";
import type { Named, NodeKind, Untyped } from "../definition.ts";

export class ModelTypes {
  /** Equal types must stay one object, because the checker tells ids apart by their domain. */
  readonly #translated = new Map<unknown, Untyped>();

  /** The ids that no handler can tell apart by their order. */
  get symmetric(): Untyped[] {
    return [...this.#translated.values()].filter((type) => type.kind === "ids" && !type.ordered);
  }

  /** Returns the type of the ids of a kind of node. */
  getIdType(kind: NodeKind): Untyped {
    if (kind.ids) return this.translate(kind.ids);
    if (!this.#translated.has(kind)) this.#translated.set(kind, oneOf(kind.name));
    return this.#translated.get(kind);
  }

  translateAll(types: Named = {}): Record<string, Untyped> {
    return mapValues(types, (type) => this.translate(type));
  }

  /** An argument or a choice takes no value beyond the bound of a counter. */
  translateParameters(types: Named = {}): Record<string, Untyped> {
    return mapValues(types, (type) => (type?.bound === undefined ? this.translate(type) : range(0, type.bound)));
  }

  translate(type: Untyped): Untyped {
    if (!this.#translated.has(type)) this.#translated.set(type, this.#build(type));
    return this.#translated.get(type);
  }

  #build(type: Untyped): Untyped {
    switch (type?.kind) {
      case "optional":
        return optional(this.translate(type.of));
      case "list":
        return listOf(this.translate(type.of), { atMost: type.atMost + 1 });
      case "set":
        return setOf(this.translate(type.of), { atMost: type.atMost && type.atMost + 1 });
      case "record":
        return record(this.translateAll(type.fields));
      case "tuple":
        return tuple(...type.items.map((item: Untyped) => this.translate(item)));
      case "variants":
        return variants(mapValues(type.shapes, (fields) => this.translateAll(fields)));
      case "map":
        return isDeclaredPartial(type)
          ? partialMapOf(this.translate(type.keys), this.translate(type.values.of))
          : mapOf(this.translate(type.keys), this.translate(type.values));
      default:
        return type;
    }
  }
}
