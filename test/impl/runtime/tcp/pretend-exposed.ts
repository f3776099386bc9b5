// Lets a test ask for an address that other machines could reach, while every socket stays on loopback.
import { promises as dns } from "node:dns";
import { syncBuiltinESMExports } from "node:module";
import { isIP, type ListenOptions, Server } from "node:net";
import { onTestFinished, vi } from "vitest";

/** `names` replaces the name service. Returns the hosts at which servers ask to listen. */
export const keepOnLoopback = (names: Readonly<Record<string, string>> = {}): string[] => {
  const requestedHosts: string[] = [];
  const { listen } = Server.prototype;
  const listenSpy = vi.spyOn(Server.prototype, "listen").mockImplementation(function (
    this: Server,
    options: ListenOptions,
    done,
  ) {
    if (options.path !== undefined) return listen.call(this, options, done);
    requestedHosts.push(String(options.host));
    return listen.call(this, { ...options, host: "127.0.0.1" }, done);
  });
  const lookupSpy = vi.spyOn(dns, "lookup").mockImplementation((async (host: string) => {
    const address = names[host] ?? host;
    return { address, family: isIP(address) };
  }) as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    listenSpy.mockRestore();
    lookupSpy.mockRestore();
    syncBuiltinESMExports();
  });
  return requestedHosts;
};
