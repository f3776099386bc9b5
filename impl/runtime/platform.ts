// Refuses to store data on an operating system where it could not be kept safe across a crash.

/**
 * Durable files need a folder that can be synced, and the lock of a data folder needs Unix sockets
 * and symbolic links.
 */
const SUPPORTED_PLATFORMS: readonly NodeJS.Platform[] = ["linux", "darwin"];

/** Call this before writing anything. `feature` is the subject of the message, as in "A node". */
export const requireSupportedPlatform = (feature: string): void => {
  const { platform } = process;
  if (SUPPORTED_PLATFORMS.includes(platform)) return;
  const [name, advice] =
    platform === "win32"
      ? ["Windows", "WSL 2 or a Linux container"]
      : [platform, "a Linux virtual machine"];
  throw new Error(
    `${feature} cannot run on ${name}: Quorate can keep files safe across a crash only on Linux and macOS. Use ${advice}.`,
  );
};
