/** All of them have ended before the first error is thrown: none does anything afterwards. */
export const awaitAll = async (promises: readonly Promise<void>[]): Promise<void> => {
  const ended = await Promise.allSettled(promises);
  for (const one of ended) if (one.status === "rejected") throw one.reason;
};
