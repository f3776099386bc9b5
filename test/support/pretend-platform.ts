import { onTestFinished } from "vitest";

/** Changes `process.platform` until the test ends. */
export const pretendPlatform = (value: NodeJS.Platform): void => {
  const real = Object.getOwnPropertyDescriptor(process, "platform")!;
  Object.defineProperty(process, "platform", { value });
  onTestFinished(() => void Object.defineProperty(process, "platform", real));
};
