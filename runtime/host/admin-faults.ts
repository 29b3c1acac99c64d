/**
 * Fault injection on one host. An operator can kill an actor, which simulates a crash, or, in a cluster that allows it,
 * drop a shard, which simulates a lost reply from the store.
 */
import { StatusError } from '../../schemas/errors.js';
import type { ChaosResult } from '../../schemas/messages/chaos.js';
import { AdminReports, type ReportedHost } from './admin-reports.js';
import type { Transitions } from './transitions.js';

class InjectedFaultError extends Error {
  override readonly name = 'FaultOnPurposeError';

  constructor() {
    super('killed by an operator');
  }
}

export class AdminFaults {
  readonly #reports: AdminReports;

  constructor(
    private readonly host: ReportedHost,
    private readonly transitions?: Transitions,
  ) {
    this.#reports = new AdminReports(host, () => []);
  }

  /**
   * Discards an actor's instance and in-memory state. An actor reloads from the store; a controller resyncs all its
   * objects.
   */
  async killActor(address: string): Promise<ChaosResult> {
    const type = this.#reports.controllerShard(address);
    if (type)
      return this.#done(this.host.controllers.restart(type, address.replace(/^controller-/, '')), address, 'restarted');
    const slash = address.indexOf('/');
    const [kind, name] = [address.slice(0, slash), address.slice(slash + 1)];
    const linkType = this.host.actors.linkTypeOf(kind);
    if (linkType) return this.#killRemote(address, linkType, this.host.placement.slotOf(linkType, name));
    if (slash < 1 || !this.host.shards.token(kind, this.host.placement.slotOf(kind, name)))
      return this.#done(false, address);
    if (this.host.actors.types.includes(kind))
      return this.#done(this.host.actors.crash(kind, name, new InjectedFaultError()), address, 'killed');
    const slot = this.host.placement.slotOf(kind, name);
    const states = this.host.resources.states(kind, slot);
    if (!states) return this.#done(false, address);
    this.transitions?.record(address, 'killed');
    await this.host.resources.crash(kind, slot, name, new InjectedFaultError());
    this.transitions?.record(address, 'restarted', 'it is idle until its next message');
    // In the embedded cluster, a resource actor holds nothing but its last commit.
    const detail = states.reload ? 'killed, and its state reloaded' : 'killed; it continues from its last commit';
    return this.#done(true, address, detail);
  }

  /** A refusal is a result, because the caller of a broadcast sees an error only if no host has answered. */
  async #killRemote(address: string, linkType: string, slot: number): Promise<ChaosResult> {
    if (!this.host.shards.token(linkType, slot)) return this.#done(false, address);
    const remote = this.host.actors.remotes(linkType, slot).get(address);
    try {
      if (!remote) throw new StatusError(409, 'Conflict', 'its link is not running');
      await remote.kill(() => this.transitions?.record(address, 'restarted'));
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      const { code, reason, message } = error;
      return { isDone: false, what: `cannot kill ${address}: ${message}`, refusal: { code, reason } };
    }
    this.transitions?.record(address, 'killed');
    return this.#done(true, address, 'killed; its pods keep running');
  }

  /** Drops a shard as if a reply from the store had been lost. It serves no requests until it is claimed again. */
  killShard(type: string, slot: number): ChaosResult {
    const { shards } = this.host;
    const token = shards.token(type, slot);
    if (token) shards.markLost(type, slot, token, 'unknown');
    return this.#done(token !== undefined, `${type}#${slot}`, `dropped at epoch ${token?.epoch}`);
  }

  #done(isDone: boolean, what: string, detail = ''): ChaosResult {
    const { host } = this.host.membership;
    return { isDone, what: isDone ? `${host}: ${what} ${detail}` : `${host}: ${what} is not on this host` };
  }
}
