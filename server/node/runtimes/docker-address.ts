/**
 * Resolves the Docker Engine's address as the docker CLI does: DOCKER_HOST, then the current context, then the default
 * socket. No other code reads these settings; Docker clients are given the address.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { clientConfigDirectory } from '../registry-credential-files.js';

/** The settings that the docker CLI reads. An empty variable counts as unset. */
export interface DockerSettings {
  readonly host?: string | undefined;
  readonly context?: string | undefined;
  readonly tlsVerify?: string | undefined;
  readonly certificates?: string | undefined;
  /** Holds config.json, the contexts and, by default, the TLS certificates. */
  readonly configDirectory: string;
  /** Default socket paths. The first that exists is used. */
  readonly sockets: readonly string[];
}

/** The system engine's socket. Troupe never starts any other engine. */
export const systemSocket = '/var/run/docker.sock';
const defaultContext = 'default';
const [plainPort, tlsPort] = [2375, 2376];

/**
 * `persisted` is the engine that already has the cluster's containers; only DOCKER_HOST or DOCKER_CONTEXT override it.
 * Throws a one-line Error for invalid settings.
 */
export function resolveDockerAddress(persisted?: DockerAddress, settings = dockerSettings()): DockerAddress {
  if (settings.host) return addressOf(settings.host, settings.tlsVerify ? certificatesOf(settings) : undefined);
  if (persisted && !settings.context) return persisted;
  const context = settings.context || contextInUse(settings.configDirectory);
  if (context && context !== defaultContext) return contextAddress(settings.configDirectory, context);
  return { socketPath: settings.sockets.find((socket) => existsSync(socket)) ?? systemSocket };
}

function dockerSettings(): DockerSettings {
  const runtimeDirectory = process.env['XDG_RUNTIME_DIR'];
  return {
    host: process.env['DOCKER_HOST'],
    context: process.env['DOCKER_CONTEXT'],
    tlsVerify: process.env['DOCKER_TLS_VERIFY'],
    certificates: process.env['DOCKER_CERT_PATH'],
    configDirectory: clientConfigDirectory(),
    sockets: [
      systemSocket,
      ...(runtimeDirectory ? [path.join(runtimeDirectory, 'docker.sock')] : []), // Rootless Docker.
      path.join(homedir(), '.docker', 'run', 'docker.sock'), // Docker Desktop.
      '/run/podman/podman.sock',
    ],
  };
}

const certificatesOf = ({ certificates, configDirectory }: DockerSettings): string => certificates || configDirectory;

function addressOf(host: string, certificates: string | undefined): DockerAddress {
  if (host.startsWith('unix://')) return { socketPath: host.slice('unix://'.length) || systemSocket };
  const [, scheme = 'tcp', address = ''] = /^(?:([\w+.-]+):\/\/)?(.*)$/.exec(host) ?? [];
  const url = URL.parse(`tcp://${address}`);
  if (!url?.hostname || !['tcp', 'http', 'https'].includes(scheme))
    throw new Error(
      `unsupported Docker host ${host}: use unix:///PATH or tcp://HOST:PORT, for an engine on this machine`,
    );
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port) || (certificates === undefined ? plainPort : tlsPort),
    ...(certificates === undefined ? {} : { certificates }),
  };
}

/** Reads the context selected by `docker context use`. */
function contextInUse(configDirectory: string): string | undefined {
  const file = path.join(configDirectory, 'config.json');
  if (!existsSync(file)) return undefined;
  const { currentContext }: { currentContext?: string } = readJson(file);
  return currentContext;
}

/** Docker stores each context in a directory named after the SHA-256 of its name. */
function contextAddress(configDirectory: string, name: string): DockerAddress {
  const id = createHash('sha256').update(name).digest('hex');
  const file = path.join(configDirectory, 'contexts', 'meta', id, 'meta.json');
  if (!existsSync(file)) throw new Error(`Docker context ${JSON.stringify(name)} not found: see docker context ls`);
  const { Endpoints }: { Endpoints?: { docker?: { Host?: string } } } = readJson(file);
  const certificates = path.join(configDirectory, 'contexts', 'tls', id, 'docker');
  return addressOf(Endpoints?.docker?.Host ?? '', existsSync(certificates) ? certificates : undefined);
}

function readJson(file: string) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new Error(`failed to read ${file}`, { cause: error });
  }
}

/** Whether this is the engine that the machine's own service runs. */
export const isSystemEngine = (docker: DockerAddress): boolean =>
  'socketPath' in docker && /^(\/var)?\/run\/docker\.sock$/.test(docker.socketPath);
