/** An existing control-plane node's side of the network check. It changes nothing that outlasts a request. */
import { existsSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import { finished } from 'node:stream/promises';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { isMachineName, tokenSecretName } from '../../../schemas/fleet/machine-record.js';
import {
  type ControlPlaneNode,
  type Fleet,
  hasFailoverManagers,
  localControlPlaneNode,
  supportsFailover,
} from '../../../schemas/fleet/machines.js';
import type { TokenRecord } from '../../../schemas/fleet/token-record.js';
import { findTokenProblem } from '../../../schemas/fleet/token-rules.js';
import { dependencyProblem } from '../../../server/dependencies/plan-dependencies.js';
import { findGateProblem, removeGateRules } from '../../failover/nftables-port-gate.js';
import type { FleetDirectory } from '../../state/fleet-directory.js';
import type { FleetRecords } from '../../state/fleet-records.js';
import { serverProgram } from '../../state/server-programs.js';
import { JoinConflictError, JoinRejectedError } from '../admit-machine.js';
import type { CheckReport, CheckRequest } from './check-messages.js';
import { neededPorts, virtualIpPorts } from './needed-ports.js';
import { PROBE_MAX_MS, probePorts } from './probe-ports.js';
import { whileHolding, whileListening } from './stand-ins.js';

/** Applicants take turns, because they share the ports and the virtual IPs. Each needs a second or less. */
const WAITING_MAX = 64;
const LISTEN_MAX_MS = 2 * PROBE_MAX_MS;

export interface CheckDependencies {
  readonly directory: FleetDirectory;
  readonly fleet: () => Fleet;
  /** Rejects while the API is unavailable. */
  readonly records: <T>(work: (records: FleetRecords) => Promise<T>) => Promise<T>;
  /** Makes this machine's firewall treat the applicant as a member, until it is called without one. Never rejects. */
  readonly admitToFirewall?: (applicant: ControlPlaneNode | undefined) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class CheckEndpoint {
  #queue: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  constructor(private readonly deps: CheckDependencies) {}

  /** Connects to the applicant's ports. Rejects like `admitMachine`. */
  async connect(request: CheckRequest): Promise<CheckReport> {
    const { isControl, replaces } = await this.#authorize(request);
    const { clock, directory } = this.deps;
    const fleet = this.deps.fleet();
    if (replaces === fleet.machine) return { problems: [], replaces };
    const destinations = [
      // The applicant has a stand-in on each port, so none may refuse.
      ...neededPorts(fleet, request.address, { fromVoter: true, toVoter: isControl }).map((one) => ({
        ...one,
        mayRefuse: false,
      })),
      ...(isControl && request.withVirtualIps ? virtualIpPorts(fleet) : []),
    ];
    const { problems } = await probePorts(destinations, { from: fleet.machine, to: request.name, clock });
    return { problems: [...problems, ...(isControl ? await findFailoverProblems(directory, fleet) : [])], replaces };
  }

  /** Responds once the applicant can connect to all ports, and undoes that when it disconnects. */
  async listen(request: CheckRequest, response: ServerResponse): Promise<void> {
    const token = await this.#authorize(request);
    if (this.#waiting >= WAITING_MAX) throw new JoinConflictError('too many machines are joining at once: try again');
    this.#waiting++;
    const turn = this.#queue.then(() => this.#listen(request, token, response)).finally(() => this.#waiting--);
    this.#queue = turn.catch(() => {});
    return turn;
  }

  async #listen(request: CheckRequest, { isControl }: TokenRecord, response: ServerResponse): Promise<void> {
    const { clock, admitToFirewall } = this.deps;
    const fleet = this.deps.fleet();
    const { address } = localControlPlaneNode(fleet)!;
    const isRunning = hasFailoverManagers(fleet);
    const all = neededPorts(fleet, address, { fromVoter: isControl, toVoter: true });
    const idle = isRunning ? [] : all.filter(({ isForFailover }) => isForFailover);
    const virtualIps = !isRunning && request.withVirtualIps ? virtualIpPorts(fleet) : [];
    const report = (problems: readonly string[]): void =>
      void response.writeHead(200).write(`${JSON.stringify({ problems } satisfies CheckReport)}\n`);
    const serve = async (): Promise<void> => {
      report([]);
      await Promise.race([finished(response).catch(() => {}), sleep(clock, LISTEN_MAX_MS)]);
    };
    try {
      // A failover manager that was killed before a recovery has left rules that refuse the port.
      if (!isRunning && fleet.storePort !== undefined) await removeGateRules();
      await admitToFirewall?.({ name: request.name, address: request.address });
      await whileListening(idle, () => whileHolding(virtualIps, address, this.deps, serve));
    } catch (error) {
      if (!response.headersSent) report([`${fleet.machine}: ${(error as Error).message}`]);
    } finally {
      response.end();
      await admitToFirewall?.(undefined);
    }
  }

  /** Only a token that could make its holder a control-plane node may direct this node's connections. */
  async #authorize({ id, secret, name, address }: CheckRequest): Promise<TokenRecord> {
    if (typeof name !== 'string' || !isMachineName(name) || typeof address !== 'string' || isIP(address) === 0)
      throw new JoinRejectedError('invalid join request: the machine name or its address is missing or invalid');
    const token = (await this.deps.records((records) => records.read<TokenRecord>(tokenSecretName(id))))?.value;
    // A machine may repeat an interrupted join with its spent token. The join itself then compares the keys.
    const usable = token?.usedBy.includes(name) ? { ...token, usesLeft: 1 } : token;
    const problem = findTokenProblem(usable, { secret, machine: { name, keys: {} } }, this.deps.clock.now());
    if (problem !== undefined || token === undefined) throw new JoinRejectedError(problem);
    if (!token.isControl && !token.isNonVoting)
      throw new JoinRejectedError('the token is not for a control-plane node');
    return token;
  }
}

/** What this node lacks to run a failover manager. */
async function findFailoverProblems(directory: FleetDirectory, fleet: Fleet): Promise<readonly string[]> {
  if (!supportsFailover(fleet) || hasFailoverManagers(fleet)) return [];
  const { machine, storePort, ports } = fleet;
  const etcd = existsSync(serverProgram(directory.directory, 'etcd')) ? undefined : dependencyProblem('etcd');
  const nft = storePort === undefined ? undefined : dependencyProblem('nft');
  const { address } = localControlPlaneNode(fleet)!;
  const gate =
    storePort === undefined || nft ? undefined : await findGateProblem({ address, storePort, redisPort: ports.redis });
  const missing = [etcd, nft].flatMap((problem) => (problem ? `${problem.cause}: ${problem.fix}` : []));
  return [...missing, ...(gate === undefined ? [] : [gate])].map((problem) => `on ${machine}, ${problem}`);
}
