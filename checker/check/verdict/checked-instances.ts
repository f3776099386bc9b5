import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Result } from "../../result.ts";

const instanceByResult = new WeakMap<Result, Instance<AnySpec>>();

/** Remembers of which instance a result is, so that its text can show the source without being given the instance. */
export const rememberInstance = <R extends Result>(result: R, instance: Instance<AnySpec>): R => {
  instanceByResult.set(result, instance);
  return result;
};

export const getCheckedInstance = (result: Result): Instance<AnySpec> | undefined =>
  instanceByResult.get(result);
