/** Independence cannot be proven. The search then takes every step. */
export class Unproven extends Error {
  override name = "Unproven";
}
