// .ci/as-macos preloads this file. Quorate and its tests then see the platform "darwin". Node and
// other packages see the real one, so that they still find their native code.
const realPlatform = process.platform;

/** The tests' build of Quorate is in node_modules/.cache/quorate. */
const FOREIGN_FILE = /^node:|node_modules\/(?!(\.cache\/)?quorate\/)/;

const getPlatform = () => {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_, frames) => frames, stackTraceLimit: 2 });
  const callerFile = new Error().stack[1]?.getFileName();
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return callerFile && !FOREIGN_FILE.test(callerFile) ? "darwin" : realPlatform;
};

Object.defineProperty(process, "platform", { get: getPlatform });
