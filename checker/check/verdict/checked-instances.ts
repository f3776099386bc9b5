import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Result } from "../../result.ts";

const instances = new WeakMap<Result, Instance<AnySpec>>();

/** Remembers of which instance a result is, so that its text can show the source without being given the instance. */
export const checkedOf = <R extends Result>(result: R, instance: Instance<AnySpec>): R => {
  instances.set(result, instance);
  return result;
};

export const instanceOfResult = (result: Result): Instance<AnySpec> | undefined =>
  instances.get(result);
