// `npm test` must give one commit the same result every time, so it draws from one seed. `npm run conformance` draws new ones.
import fc from "fast-check";
import { isLarge } from "./large.ts";

const seed = process.env.TEST_SEED ?? (isLarge ? undefined : "1");

if (seed !== undefined) {
  if (!/^-?\d+$/.test(seed))
    throw new Error(`TEST_SEED is not an integer: ${JSON.stringify(seed)}`);
  fc.configureGlobal({ seed: Number(seed) });
}
