// Lists the numbers that a system's handlers mention, such as the size of a batch. One may stand in a handler, in a
// constant that it reads, or in a helper that it calls.
import type { SystemDefinition } from "../../../../specs/language/system/definition.ts";
import { listWithHelpers, readCode } from "../../../core/loader/limits/constants.ts";
import {
  listHandlerFunctions,
  listLiterals,
} from "../../../core/model/definition/large-arguments.ts";

export interface HandlerCode {
  /** The handlers, and the helpers that they call. */
  readonly functions: readonly object[];
  readonly numbers: readonly number[];
}

export const readHandlerCode = (system: SystemDefinition): HandlerCode => {
  const functions = listWithHelpers(listHandlerFunctions(system));
  const constants = functions.flatMap((fn) => readCode(fn)?.constants ?? []);
  const numbers = [...functions.flatMap(listLiterals), ...constants.map(({ value }) => value)];
  return { functions, numbers };
};
