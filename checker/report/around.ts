import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { DECLARED } from "../../specs/language/spec.ts";
import { callerIn, placeFinder } from "./error-place.ts";
import { originalIn } from "./original.ts";
import type { Paint } from "./paint.ts";
import { receivedIn } from "./received.ts";
import { sourceFinder } from "./source-location.ts";
import type { Surroundings } from "./surroundings.ts";

/** What a report on an instance is given beside the result, wherever the instance was made. */
export const around = (
  instance: Instance<AnySpec>,
  cwd: string,
  paint: Paint,
): Omit<Surroundings, "again"> => {
  const module = moduleOf(instance);
  return {
    paint,
    spec: instance.spec,
    outOfReach: instance.options.outOfReach,
    received: receivedIn(instance),
    source: sourceFinder(module, instance.spec, cwd),
    original: originalIn(module),
    place: placeFinder(instance, module, cwd),
  };
};

/** The module of the instance, or else the one in which its spec is declared. */
export const moduleOf = ({ address, spec }: Instance<AnySpec>): string | undefined => {
  if (address !== undefined) return address.module;
  const { [DECLARED]: declared } = spec as { readonly [DECLARED]?: Error };
  return callerIn(declared?.stack);
};
