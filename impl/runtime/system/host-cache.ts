// Memoizes the transitions of hosts. The same few hosts recur in many states of a system, and a
// core is a pure function, so each transition is computed once.
import type { Input, Lsn, NodeId, Protocol } from "../core.ts";
import type { Driver } from "../driver.ts";
import type { Disk, DownHost, Host, HostStep, UpHost } from "../host.ts";
import { bootHost, crashHost, dropRecords, handleInput, syncHost } from "../host-steps.ts";
import { deepFreeze } from "../plain-data.ts";
import type { Interner } from "./interner.ts";

/** Equal hosts are represented by one object, whose identity is the cache key. */
export class HostCache<P extends Protocol> {
  private readonly driver: Driver<P>;
  private readonly interner: Interner;
  private readonly keepsDiscarded: boolean;
  private readonly hosts = new Map<string, Host<P>>();
  private readonly transitions = new WeakMap<Host<P>, Map<string, HostStep<P>>>();

  constructor(driver: Driver<P>, texts: Interner, keepsDiscarded: boolean) {
    this.driver = driver;
    this.interner = texts;
    this.keepsDiscarded = keepsDiscarded;
  }

  boot(node: NodeId, disk: Disk<P>): HostStep<P> {
    return this.normalize(bootHost(this.driver, node, disk));
  }

  restart(node: NodeId, host: DownHost<P>, forgotten: Lsn): HostStep<P> {
    return this.memoize(node, host, `restart ${forgotten}`, () =>
      bootHost(this.driver, node, host.disk, forgotten),
    );
  }

  /** `name` is the cache key of the input. It must differ for different inputs. */
  handle(
    node: NodeId,
    host: UpHost<P>,
    name: string,
    input: Exclude<Input<P>, { kind: "durable" }>,
  ): HostStep<P> {
    return this.memoize(node, host, name, () => handleInput(this.driver, node, host, input));
  }

  sync(node: NodeId, host: UpHost<P>, lsn: Lsn): HostStep<P> {
    return this.memoize(node, host, `sync ${lsn}`, () => syncHost(this.driver, node, host, lsn));
  }

  crash(host: UpHost<P>, lsn: Lsn): Host<P> {
    return this.intern(crashHost(host, lsn));
  }

  /** The key includes the node, because equal hosts may have different configurations. */
  private memoize(node: NodeId, host: Host<P>, name: string, run: () => HostStep<P>): HostStep<P> {
    let cached = this.transitions.get(host);
    if (cached === undefined) this.transitions.set(host, (cached = new Map()));
    const key = `${node} ${name}`;
    let step = cached.get(key);
    if (step === undefined) cached.set(key, (step = this.normalize(run())));
    return step;
  }

  private normalize(step: HostStep<P>): HostStep<P> {
    const { host } = step;
    const kept = this.keepsDiscarded
      ? host
      : { ...host, disk: dropRecords(host.disk, host.disk.discarded) };
    return {
      host: this.intern(kept) as UpHost<P>,
      leaving: step.leaving,
      effects: step.effects,
    };
  }

  private intern(host: Host<P>): Host<P> {
    const name = this.interner.nameOfParts(deepFreeze(host));
    const cached = this.hosts.get(name);
    if (cached === undefined) this.hosts.set(name, host);
    return cached ?? host;
  }
}
