/** A joining machine's side of the network check, which runs before anything is changed here or in the cluster. */
import type { IncomingMessage } from 'node:http';
import { HostFirewall, removeFirewallRules } from '../../node-agent/network/firewall/host-firewall.js';
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import type { JoinToken } from '../../schemas/fleet/join-token.js';
import { type ControlPlaneNode, type Fleet, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { openRequest, SLOW_LINK_TIMEOUT_MS } from '../state/open-request.js';
import { hostIn } from '../state/url-host.js';
import { controlPlaneOwner, controlPlaneRules } from '../supervisor/control-plane-ports.js';
import { JoinPostponedError, type JoinTarget, toRefusal } from '../join/join-client.js';
import { checkPaths, type CheckReport, type CheckRequest } from '../join/network-check/check-messages.js';
import {
  type Destination,
  describeUnreachable,
  neededPorts,
  virtualIpPorts,
} from '../join/network-check/needed-ports.js';
import { probePorts } from '../join/network-check/probe-ports.js';
import { whileHolding, whileListening } from '../join/network-check/stand-ins.js';
import { STARTUP_MAX_MS } from './retry-join.js';

/** A renewal of the store's lease takes two round trips and a write to disk, and has 300 ms. */
const ROUND_TRIP_MAX_MS = 50;
/** A check may wait for those of other machines. */
const REQUEST_MAX_MS = 120_000;
const REPORT_LENGTH_MAX = 64 * 1024;

/** One line each. */
export interface NetworkFindings {
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** Needs root. Rejects with the cluster's message if it refuses the token. */
export function checkNetwork(target: JoinTarget, token: JoinToken, own: ControlPlaneNode): Promise<NetworkFindings> {
  const check = new NetworkCheck(target, token, own, new ForegroundClock());
  return token.isControl || token.isNonVoting ? check.asControlPlaneNode() : check.asWorker();
}

class UnreachableError extends Error {}

class NetworkCheck {
  readonly #fleet: Fleet;
  readonly #problems: string[] = [];
  readonly #warnings: string[] = [];
  #replaces: string | undefined;

  constructor(
    private readonly target: JoinTarget,
    private readonly token: JoinToken,
    private readonly own: ControlPlaneNode,
    private readonly clock: Clock,
  ) {
    this.#fleet = target.facts.fleet;
  }

  /** A worker accepts no connections, and needs NATS on only one node. A tunnel uses the port that has just answered. */
  async asWorker(): Promise<NetworkFindings> {
    if (this.target.tunnel) return this.#findings();
    const { controlMachines, ports } = this.#fleet;
    const reached = new AbortController();
    const probes = controlMachines.map(async ({ name, address }) => {
      const options = {
        from: this.own.name,
        to: name,
        clock: this.clock,
        timeoutMs: SLOW_LINK_TIMEOUT_MS,
        signal: reached.signal,
      };
      const { problems } = await probePorts([{ address, port: ports.nats, purpose: 'NATS' }], options);
      if (problems.length > 0) throw new UnreachableError(problems[0]);
    });
    await Promise.any(probes).catch(({ errors }: AggregateError) =>
      this.#problems.push(...errors.map(({ message }: Error) => message)),
    );
    reached.abort();
    return this.#findings();
  }

  async asControlPlaneNode(): Promise<NetworkFindings> {
    const { own, token, clock } = this;
    const owner = controlPlaneOwner(this.#fleet);
    const joined: Fleet = token.isControl
      ? { ...this.#fleet, machine: own.name, controlMachines: [...this.#peers(), own] }
      : { ...this.#fleet, machine: own.name, nonVoting: { address: own.address, hosts: 1 } };
    const firewall = new HostFirewall(owner, { clock, logger: silentLogger });
    try {
      await firewall.set(controlPlaneRules(joined, []));
      for (const peer of this.#peers()) if (peer.name !== this.#replaces) await this.#checkPeer(peer);
    } finally {
      await firewall.stop();
      await removeFirewallRules(owner).catch((error: Error) => this.#warnings.push(error.message));
    }
    return this.#findings();
  }

  /** The node that answered comes first, because it reports which one is being replaced. */
  #peers(): readonly ControlPlaneNode[] {
    const { controlMachines, machine } = this.#fleet;
    const others = controlMachines.filter(({ name }) => name !== machine && name !== this.own.name);
    return [...controlMachines.filter(({ name }) => name === machine), ...others];
  }

  async #checkPeer(peer: ControlPlaneNode): Promise<void> {
    try {
      await this.#checkInbound(peer);
      if (peer.name !== this.#replaces) await this.#checkOutbound(peer);
    } catch (error) {
      if (!(error instanceof UnreachableError)) throw error;
      // A non-voting node can work while one of three voting nodes is down.
      const isNeeded = this.token.isControl || peer.name === this.#fleet.machine;
      const isNew = peer.since !== undefined && this.clock.now() - Date.parse(peer.since) < STARTUP_MAX_MS;
      if (isNeeded && isNew && this.#problems.length === 0)
        throw new JoinPostponedError(`${peer.name} has just joined, and may still be starting. ${error.message}`);
      (isNeeded ? this.#problems : this.#warnings).push(error.message);
    }
  }

  async #checkInbound(peer: ControlPlaneNode): Promise<void> {
    const { own, token, clock } = this;
    const withVirtualIps = token.isControl && this.#testsVirtualIps(peer) && !hasFailoverManagers(this.#fleet);
    const virtualIps = withVirtualIps ? virtualIpPorts(this.#fleet) : [];
    const ports = neededPorts(this.#fleet, own.address, { fromVoter: true, toVoter: token.isControl });
    await whileHolding(virtualIps, own.address, { clock, logger: silentLogger }, () =>
      whileListening([...ports, ...virtualIps], () =>
        this.#request(peer, checkPaths.connect, withVirtualIps, async () => {}),
      ),
    );
  }

  #checkOutbound(peer: ControlPlaneNode): Promise<void> {
    const { isControl } = this.token;
    const withVirtualIps = this.#testsVirtualIps(peer) && (isControl || hasFailoverManagers(this.#fleet));
    const ports = neededPorts(this.#fleet, peer.address, { fromVoter: isControl, toVoter: true });
    const virtualIps = withVirtualIps ? virtualIpPorts(this.#fleet) : [];
    return this.#request(peer, checkPaths.listen, withVirtualIps, () => this.#probe(peer, [...ports, ...virtualIps]));
  }

  #testsVirtualIps({ name }: ControlPlaneNode): boolean {
    return name === this.#fleet.machine;
  }

  async #probe({ name }: ControlPlaneNode, destinations: readonly Destination[]): Promise<void> {
    const { problems, roundTripMs } = await probePorts(destinations, {
      from: this.own.name,
      to: name,
      clock: this.clock,
    });
    this.#problems.push(...problems);
    if (Number.isFinite(roundTripMs) && roundTripMs > ROUND_TRIP_MAX_MS)
      this.#warnings.push(
        `a round trip to ${name} takes ${Math.round(roundTripMs)} ms. Above ${ROUND_TRIP_MAX_MS} ms, writes are slow and the Redis primary may move without a failure: keep control-plane nodes in one region`,
      );
  }

  /** Runs `meanwhile` before it ends the request, unless the node has reported problems. */
  async #request(
    peer: ControlPlaneNode,
    path: string,
    withVirtualIps: boolean,
    meanwhile: () => Promise<void>,
  ): Promise<void> {
    const { own, token, target } = this;
    const port = this.#fleet.ports.join;
    const body: CheckRequest = {
      id: token.id,
      secret: token.secret,
      name: own.name,
      address: own.address,
      withVirtualIps,
    };
    const response = await openRequest(`${hostIn(peer.address)}:${port}`, path, {
      trust: { ca: target.facts.authorityPem },
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_MAX_MS),
    }).catch(({ code, message }: NodeJS.ErrnoException) => {
      const destination = { address: peer.address, port, purpose: 'joining' };
      throw new UnreachableError(
        `${describeUnreachable(own.name, peer.name, destination, code ?? message)}, or start ${peer.name}`,
      );
    });
    try {
      const report: CheckReport & { readonly message: string } = JSON.parse(await readLine(response));
      if (response.statusCode !== 200) throw toRefusal(response.statusCode, report.message);
      this.#replaces ??= report.replaces;
      this.#problems.push(...report.problems);
      if (report.problems.length === 0) await meanwhile();
    } finally {
      response.destroy();
    }
  }

  #findings(): NetworkFindings {
    return { problems: [...new Set(this.#problems)], warnings: [...new Set(this.#warnings)] };
  }
}

/** Leaves the response open. */
async function readLine(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
    text += chunk;
    if (text.includes('\n') || text.length > REPORT_LENGTH_MAX) break;
  }
  response.on('error', () => {});
  return text;
}
