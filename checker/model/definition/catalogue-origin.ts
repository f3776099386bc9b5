import type { Model } from "./model.ts";

// A literal inside `new URL` would make bundlers look for an asset.
const CATALOGUE_PATH = "../../../specs/";

/** Whether the instance ships with Quorate. A user's copy of a built-in spec does not. */
export const isFromCatalogue = ({ instance }: Model): boolean =>
  URL.canParse(CATALOGUE_PATH, import.meta.url) &&
  instance.address?.module.startsWith(new URL(CATALOGUE_PATH, import.meta.url).href) === true;
