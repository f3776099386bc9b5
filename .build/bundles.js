// Bundles the libraries of bundled-packages.js into `dist/`, points the compiled modules at the
// bundles, and collects the licences. The sources import these libraries by name, as any other.
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative, sep } from "node:path";
import { build } from "esbuild";
import { BUNDLED_PACKAGES } from "./bundled-packages.js";

const require = createRequire(import.meta.url);

/** The argument of an import, or of a call such as `require(...)`. */
const SPECIFIER = /(?<=\bfrom |\()"([^"\n]+)"/g;

const isBundled = (name) => Object.hasOwn(BUNDLED_PACKAGES, name);

/** Bundles are CommonJS, because some are loaded on first use, by code that cannot await. */
const getBundlePath = (name) =>
  join("dist", BUNDLED_PACKAGES[name], "vendor", `${name.replace("@", "").replace("/", "-")}.cjs`);

const getBundleSpecifier = (importer, name) =>
  `./${relative(dirname(importer), getBundlePath(name)).replaceAll(sep, "/")}`;

/** Returns the names of the packages that the module imports with a statement. */
const redirectImports = (file) => {
  const text = readFileSync(file, "utf8");
  const redirected = text.replace(SPECIFIER, (quoted, name) =>
    isBundled(name) ? `"${getBundleSpecifier(file, name)}"` : quoted,
  );
  if (redirected !== text) writeFileSync(file, redirected);
  return Object.keys(BUNDLED_PACKAGES).filter((name) => text.includes(`from "${name}"`));
};

/** Node lets an `import` take a name from CommonJS only if it finds that name in the text. */
const formatExportNames = (name) =>
  `0 && (${Object.keys(require(name))
    .map((key) => `exports.${key} = `)
    .join("")}0);`;

/** Returns the paths of the files that went into the bundle. */
const writeBundle = async (name, isImported) => {
  const outfile = getBundlePath(name);
  const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  const useOtherBundles = {
    name: "use-other-bundles",
    setup: ({ onResolve }) =>
      onResolve({ filter: new RegExp(`^(${Object.keys(BUNDLED_PACKAGES).join("|")})$`) }, (args) =>
        args.kind === "entry-point"
          ? undefined
          : { path: getBundleSpecifier(outfile, args.path), external: true },
      ),
  };
  const { metafile } = await build({
    entryPoints: [require.resolve(name)],
    outfile,
    bundle: true,
    platform: "node",
    format: "cjs",
    target: "node20",
    external: Object.keys(dependencies),
    alias: { "@babel/core": "./.build/babel-core.js" },
    plugins: [useOtherBundles],
    footer: { js: isImported ? formatExportNames(name) : "" },
    // Names stay and lines are short, so that a stack trace is still readable.
    minifyWhitespace: true,
    lineLimit: 200,
    metafile: true,
    logLevel: "error",
  });
  const inputs = Object.keys(metafile.inputs);
  appendFileSync(outfile, inputs.map((path) => `// ${path}\n`).join(""));
  return inputs;
};

const formatLicense = (folder) => {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[cs]e|notice)/i.test(file))
    .map((file) => readFileSync(join(folder, file), "utf8").trim());
  if (texts.length === 0)
    throw new Error(`${name} has no licence file, so it cannot be bundled. Make it a dependency.`);
  return [`== ${name} ${version} (${license ?? "see below"})`, ...texts].join("\n\n");
};

const formatLicenses = (inputs) => {
  const folders = inputs.flatMap(
    (path) => /.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [],
  );
  const licenses = [...new Set([...new Set(folders)].map(formatLicense))].sort();
  const introduction = "The folders named vendor contain code of the following packages.";
  return `${[introduction, ...licenses].join("\n\n\n")}\n`;
};

/** Writes the bundles, and rewrites the given modules in place. Returns the licences. */
export const writeBundles = async (modules) => {
  const imported = new Set(modules.flatMap(redirectImports));
  const inputs = await Promise.all(
    Object.keys(BUNDLED_PACKAGES).map((name) => writeBundle(name, imported.has(name))),
  );
  return formatLicenses(inputs.flat());
};
