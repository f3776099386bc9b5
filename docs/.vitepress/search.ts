/**
 * Weighs a search result by its address. Generated pages repeat the same words many times, and would
 * otherwise outrank the guides. VitePress copies this function's text to the browser, so it must not
 * refer to anything outside itself.
 */
export const boostDocument = (address: string): number => {
  // The first section of a protocol's page explains the protocol, and has its other names.
  if (address.includes("/protocols/"))
    return /#(a-good-run|what-it-promises|break-it|use-it|how-far-it-is-checked|port-it)$/.test(
      address,
    )
      ? 0.5
      : 5;
  if (/\/(api\/|tables\/|(catalogue|command-line|changelog)\.html)/.test(address)) return 0.1;
  if (/\/(tutorials\/|how-to\/|reference\/(language|processes|results)\.html)/.test(address))
    return 3;
  return 1;
};
