/**
 * The HTTPS server through which machines join. It is separate from the Kubernetes API, because its requests are not
 * API operations.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { once } from 'node:events';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import {
  isMachineRecord,
  type MachineRecord,
  machineSecretName,
  tokenSecretName,
} from '../../schemas/fleet/machine-record.js';
import { CONTROL_PLANE_NODES_MAX, type Fleet, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { FACTS_WAITERS_MAX, FactsFeed } from './facts-feed.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { type FleetRecords, nextJoinTime } from '../state/fleet-records.js';
import type { FleetFacts, JoinResult, JoinRequest, TokenRecord } from './join-messages.js';
import { findSettingsMismatch, workerSettings } from '../settings/join-settings.js';
import { handleSettingsRequest } from '../settings/settings-endpoint.js';
import type { SettingsFollower } from '../settings/settings-follower.js';
import { recordTokenUse, findTokenProblem } from './token-rules.js';
import { addEtcdMember } from '../store/etcd-members.js';

const bodyBytesMax = 16 * 1024;
const requestTimeoutMs = 10_000;
const connectionsMax = 200;

export interface JoinServerDependencies {
  readonly directory: FleetDirectory;
  readonly fleet: () => Fleet;
  /** Rejects while the API is unavailable. */
  readonly records: <T>(work: (records: FleetRecords) => Promise<T>) => Promise<T>;
  /** Resolves when this node's servers accept the newly joined machine. */
  readonly joined: () => Promise<void>;
  readonly settings: SettingsFollower;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Admitted {
  readonly isControl: boolean;
  readonly replaces: string | undefined;
  readonly machine: MachineRecord;
}

/** The message is returned to the joining machine. */
class JoinRejectedError extends Error {}
/** A rejection that a new token would not fix. */
class SettingsMismatchError extends Error {}

export class JoinServer {
  readonly #server: Server;
  readonly feed: FactsFeed;

  constructor(private readonly deps: JoinServerDependencies) {
    this.feed = new FactsFeed(() => this.#facts(), deps.clock);
    this.#server = createServer(this.#tls(), (request, response) => void this.#handle(request, response));
    this.#server.headersTimeout = requestTimeoutMs;
    this.#server.requestTimeout = requestTimeoutMs;
    this.#server.maxConnections = connectionsMax + FACTS_WAITERS_MAX;
    this.#server.on('tlsClientError', () => {}); // Ignore port scans.
  }

  /** Rejects if the port is in use. */
  async start(): Promise<void> {
    this.#server.listen(this.deps.fleet().ports.join);
    await once(this.#server, 'listening');
  }

  /** Call this after the machine's certificate has been renewed. */
  reloadCertificate(): void {
    this.#server.setSecureContext(this.#tls());
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #tls() {
    const { directory } = this.deps;
    return { cert: directory.secret('certificate'), key: directory.secret('key') };
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const respond = (code: number, value: unknown) =>
      response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(value));
    try {
      const { method, url } = request;
      if (method === 'GET' && url === '/fleet') {
        await this.feed.waitForChange(request, response);
        return void respond(200, this.#facts());
      }
      const { directory, settings } = this.deps;
      if (url?.startsWith('/settings'))
        return void respond(...(await handleSettingsRequest(request, directory, settings)));
      if (method !== 'POST' || url !== '/join')
        return void respond(404, { message: 'not found: this port serves `troupe join`' });
      respond(200, await this.#join(await readJoinRequest(request)));
    } catch (error) {
      const { message } = error as Error;
      if (error instanceof JoinRejectedError) return void respond(403, { message });
      if (error instanceof SettingsMismatchError) return void respond(409, { message });
      this.deps.logger.warn({ error: message }, 'failed to handle a join request');
      respond(503, {
        message: `the control plane is temporarily unable to add machines (${message}): try again shortly`,
      });
    }
  }

  #facts(): FleetFacts {
    return { authorityPem: this.deps.directory.secret('ca'), fleet: this.deps.fleet(), hasSettings: true };
  }

  async #join(request: JoinRequest): Promise<JoinResult> {
    const { records, joined, directory, logger } = this.deps;
    const { isControl, replaces, machine } = await records((stored) => this.#admit(stored, request));
    await joined();
    const joinsVoters = isControl && replaces !== undefined && hasFailoverManagers(this.deps.fleet());
    if (joinsVoters) await addEtcdMember(machine.name, this.deps);
    logger.info({ machine: machine.name, token: request.id, isControl }, 'machine joined');
    const settings = directory.readSettings();
    if (!isControl)
      return { ...this.#facts(), settings: workerSettings(settings, this.deps.fleet(), machine.settings) };
    const secrets = {
      caKey: directory.secret('caKey'),
      redisAdmin: directory.secret('redisAdmin'),
      redisReplica: directory.secret('redisReplica'),
      machines: directory.readMachines(),
      audit: directory.readAudit(),
    };
    return { ...this.#facts(), joinsVoters, secrets, settings };
  }

  async #admit(records: FleetRecords, request: JoinRequest): Promise<Admitted> {
    const name = tokenSecretName(request.id);
    const token = await records.read<TokenRecord>(name);
    const problem = findTokenProblem(token?.value, request, this.deps.clock.now());
    if (problem !== undefined || token === undefined) throw new JoinRejectedError(problem);
    const { isControl, replaces } = token.value;
    const { value: all } = await records.machines();
    // A replacement stays in the site, even if an earlier release created its token.
    const site = token.value.site ?? all.find((other) => other.name === replaces)?.site;
    const machine = recordOf(request, isControl, nextJoinTime(isControl ? all : [], this.deps.clock.now()), site);
    const mismatch = findSettingsMismatch(request, isControl, this.deps.directory.readSettings(), this.deps.fleet());
    if (mismatch !== undefined) throw new SettingsMismatchError(mismatch);
    const existing = await records.read<MachineRecord>(machineSecretName(machine.name));
    if (existing) {
      if (JSON.stringify(existing.value.keys) === JSON.stringify(machine.keys)) {
        if (existing.value.site !== site)
          throw new JoinRejectedError(
            `machine ${machine.name} already exists, and the token is not for its site: run \`troupe machines remove ${machine.name}\` on a control-plane node before you move it`,
          );
        // The machine is retrying an interrupted join, possibly with different settings.
        const again = { ...existing.value, settings: machine.settings };
        const isStored = await records.replace(machineSecretName(machine.name), 'machine', again, existing.version);
        return isStored ? { isControl, replaces, machine } : this.#admit(records, request);
      }
      if (replaces !== machine.name)
        throw new JoinRejectedError(
          `machine ${machine.name} already exists in the cluster: run \`troupe machines replace ${machine.name}\` on a control-plane node to replace it, or choose another name with --name`,
        );
    }
    const others = all.filter(({ name }) => name !== replaces);
    if (isControl && others.filter(({ address }) => address !== undefined).length >= CONTROL_PLANE_NODES_MAX)
      throw new JoinRejectedError(
        `the cluster already has the maximum of ${CONTROL_PLANE_NODES_MAX} control-plane nodes: run \`troupe machines replace NAME\` to replace a failed one`,
      );
    if (others.some((other) => isNodeOf(other, machine.name) || isNodeOf(machine, other.name)))
      throw new JoinRejectedError(
        `the name ${machine.name} conflicts with another machine's simulated nodes: choose another name with --name`,
      );
    const twin = others.find((other) => other.keys.agent?.bus === machine.keys.agent?.bus);
    if (twin)
      throw new JoinRejectedError(
        `machine ${twin.name} has already joined with the same key: run \`troupe reset\` here, and do not copy /etc/troupe/keys between machines`,
      );
    const used = recordTokenUse(token.value, request.machine);
    // Another machine may have used the token concurrently.
    if (used && !(await records.replace(name, 'token', used, token.version))) return this.#admit(records, request);
    if (replaces !== undefined) await records.deleteMachine(replaces);
    if (!(await records.addMachine(machine))) return this.#admit(records, request); // Lost a race for the name.
    return { isControl, replaces, machine };
  }
}

/** Whether `name` is one of the machine's simulated nodes, which its key is allowed to act for. */
function isNodeOf(machine: MachineRecord, name: string): boolean {
  const [, stem, number] = /^(.*)-(\d+)$/.exec(name) ?? [];
  return stem === machine.name && Number(number) <= (machine.simulated ?? 0);
}

/** Builds the record with only the keys that the token's role allows. */
function recordOf({ machine }: JoinRequest, isControlPlane: boolean, since: string, site?: string): MachineRecord {
  const { name, address, simulated, settings, keys } = machine;
  const agents = { name, since, ...(simulated !== undefined && { simulated }), ...(settings && { settings }) };
  const record = isControlPlane
    ? { ...agents, address, keys }
    : { ...agents, ...(site && { site }), keys: { agent: keys?.agent } };
  if (!isMachineRecord(record as MachineRecord))
    throw new JoinRejectedError('invalid join request: the machine name or its keys are missing or invalid');
  return record as MachineRecord;
}

async function readJoinRequest(request: IncomingMessage): Promise<JoinRequest> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) {
    text += chunk;
    if (text.length > bodyBytesMax) throw new JoinRejectedError('invalid join request: the body is too large');
  }
  try {
    const body: JoinRequest = JSON.parse(text);
    if (/^[0-9a-f]{12}$/.test(body.id) && typeof body.secret === 'string' && body.machine) return body;
  } catch {
    // Rejected below.
  }
  throw new JoinRejectedError('invalid join request: it was not sent by `troupe join`');
}
