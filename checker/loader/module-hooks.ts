// The ways to take part in Node's resolution of modules, which differ between its versions.
import Module, {
  type LoadFnOutput,
  type LoadHookContext,
  type ResolveFnOutput,
  type ResolveHookContext,
} from "node:module";

type SyncResolveHook = (
  specifier: string,
  context: ResolveHookContext,
  next: (specifier: string, context: ResolveHookContext) => ResolveFnOutput,
) => ResolveFnOutput;

export interface SyncHooks {
  readonly resolve?: SyncResolveHook;
  readonly load?: (
    url: string,
    context: LoadHookContext,
    next: (url: string, context: LoadHookContext) => LoadFnOutput,
  ) => LoadFnOutput;
}

/**
 * `module.registerHooks`, which Node has since 22.15. Use it where it exists, because Node 26 warns
 * about `module.register`.
 */
export const registerSyncHooks: ((hooks: SyncHooks) => { deregister(): void }) | undefined =
  Reflect.get(Module, "registerHooks");

/** Returns the path of the file that the module `from` requires. */
type RequireHook = (
  specifier: string,
  from: string | undefined,
  next: (specifier: string) => string,
) => string;

interface CommonJsLoader {
  _resolveFilename(request: string, parent: NodeJS.Module | undefined, ...rest: unknown[]): string;
}

/** Node 20 has no public hook for `require`, so this replaces the function that tsx replaces too. */
export const wrapRequireResolver = (hook: RequireHook): void => {
  const loader = Module as unknown as CommonJsLoader;
  const resolveFilename = loader._resolveFilename.bind(loader);
  loader._resolveFilename = (request, parent, ...rest) =>
    hook(request, parent?.filename ?? undefined, (next) => resolveFilename(next, parent, ...rest));
};
