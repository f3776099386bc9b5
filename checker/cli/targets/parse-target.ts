import nodePath, { type PlatformPath } from "node:path";

/** What a target on the command line names. */
export type ParsedTarget =
  | {
      readonly kind: "protocol";
      readonly text: string;
      readonly protocol: string;
      readonly instance: string | undefined;
    }
  | {
      readonly kind: "file";
      readonly text: string;
      readonly path: string;
      readonly name: string | undefined;
    }
  | { readonly kind: "folder"; readonly text: string; readonly path: string }
  | { readonly kind: "catalogue"; readonly text: string };

/**
 * `protocol`, `protocol/instance`, `path/to/spec.ts` or `path/to/spec.ts#export`; a path is told by
 * a module's extension, or by its beginning or end where it is a folder's: `./specs`, `specs/`. On Windows, a backslash or a drive also marks a path.
 */
export const parseTarget = (
  text: string,
  cwd: string,
  path: PlatformPath = nodePath,
): ParsedTarget => {
  const file = /^(.+\.[cm]?[jt]s)(?:#(.*))?$/.exec(text);
  if (file)
    return { kind: "file", text, path: path.resolve(cwd, file[1]), name: file[2] || undefined };
  const isWindowsPath = path.sep === "\\" && /\\|^[A-Za-z]:/.test(text);
  if (/^\.{0,2}\/|^\.{1,2}$|\/$/.test(text) || isWindowsPath)
    return { kind: "folder", text, path: path.resolve(cwd, text) };
  if (text === "catalogue") return { kind: "catalogue", text };
  const slash = text.indexOf("/");
  if (slash < 0) return { kind: "protocol", text, protocol: text, instance: undefined };
  return {
    kind: "protocol",
    text,
    protocol: text.slice(0, slash),
    instance: text.slice(slash + 1),
  };
};
