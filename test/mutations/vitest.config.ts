// For tests that start no built process. Each mutation would otherwise cost a new build.
import config from "../vitest.config.ts";

export default { ...config, test: { ...config.test, globalSetup: [] } };
