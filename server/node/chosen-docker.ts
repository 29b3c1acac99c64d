/**
 * Which Docker Engine is meant, decided as the docker command decides it: DOCKER_HOST, else the context in use, else the machine's own socket. Nothing else reads these settings: whoever
 * talks to Docker is handed the address.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';

/** What the docker command reads, too; an empty variable counts as absent. */
export interface DockerSettings {
  readonly host?: string | undefined;
  readonly context?: string | undefined;
  readonly tlsVerify?: string | undefined;
  readonly certificates?: string | undefined;
  /** Has config.json, the contexts, and certificates where no other folder is named. */
  readonly configFolder: string;
  /** Where engines listen by themselves; the first that is there counts. */
  readonly sockets: readonly string[];
}

/** The only one that may be started when it doesn't answer. */
export const machineSocket = '/var/run/docker.sock';
const defaultContext = 'default';
const [plainPort, tlsPort] = [2375, 2376];

/** `kept` is where a cluster's containers are already: only DOCKER_HOST or DOCKER_CONTEXT lead it elsewhere. Throws an Error of one line for what can't be used. */
export function chosenDocker(kept?: DockerAddress, settings = dockerSettings()): DockerAddress {
  if (settings.host) return addressOf(settings.host, settings.tlsVerify ? certificatesOf(settings) : undefined);
  if (kept && !settings.context) return kept;
  const context = settings.context || contextInUse(settings.configFolder);
  if (context && context !== defaultContext) return contextAddress(settings.configFolder, context);
  return { socketPath: settings.sockets.find((socket) => existsSync(socket)) ?? machineSocket };
}

/** Where `docker login` keeps what it was told, and where a kubelet looks. */
export const loginFiles = (): string[] => [
  '/var/lib/kubelet/config.json',
  path.join(dockerSettings().configFolder, 'config.json'),
];

function dockerSettings(): DockerSettings {
  const runtimeFolder = process.env['XDG_RUNTIME_DIR'];
  return {
    host: process.env['DOCKER_HOST'],
    context: process.env['DOCKER_CONTEXT'],
    tlsVerify: process.env['DOCKER_TLS_VERIFY'],
    certificates: process.env['DOCKER_CERT_PATH'],
    configFolder: process.env['DOCKER_CONFIG'] || path.join(homedir(), '.docker'),
    sockets: [
      machineSocket,
      ...(runtimeFolder ? [path.join(runtimeFolder, 'docker.sock')] : []), // An engine without root listens there.
      path.join(homedir(), '.docker', 'run', 'docker.sock'), // Of Docker Desktop.
    ],
  };
}

const certificatesOf = ({ certificates, configFolder }: DockerSettings): string => certificates || configFolder;

function addressOf(host: string, certificates: string | undefined): DockerAddress {
  if (host.startsWith('unix://')) return { socketPath: host.slice('unix://'.length) || machineSocket };
  const [, scheme = 'tcp', place = ''] = /^(?:([\w+.-]+):\/\/)?(.*)$/.exec(host) ?? [];
  const url = URL.parse(`tcp://${place}`);
  if (!url?.hostname || !['tcp', 'http', 'https'].includes(scheme))
    throw new Error(`Docker can't be reached at ${host}: it is unix:///PATH or tcp://HOST:PORT, on this machine`);
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port) || (certificates === undefined ? plainPort : tlsPort),
    ...(certificates === undefined ? {} : { certificates }),
  };
}

/** What `docker context use` has written. */
function contextInUse(configFolder: string): string | undefined {
  const file = path.join(configFolder, 'config.json');
  if (!existsSync(file)) return undefined;
  const { currentContext }: { currentContext?: string } = readJson(file);
  return currentContext;
}

/** Contexts are kept in folders that are named after the hash of their name. */
function contextAddress(configFolder: string, name: string): DockerAddress {
  const id = createHash('sha256').update(name).digest('hex');
  const file = path.join(configFolder, 'contexts', 'meta', id, 'meta.json');
  if (!existsSync(file))
    throw new Error(`Docker's context ${JSON.stringify(name)} is not there: see docker context ls`);
  const { Endpoints }: { Endpoints?: { docker?: { Host?: string } } } = readJson(file);
  const certificates = path.join(configFolder, 'contexts', 'tls', id, 'docker');
  return addressOf(Endpoints?.docker?.Host ?? '', existsSync(certificates) ? certificates : undefined);
}

function readJson(file: string) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new Error(`${file} can't be read`, { cause: error });
  }
}
