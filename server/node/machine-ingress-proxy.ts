/**
 * Sets up this node's ingress proxy. Its flags and HAProxy's directory are persisted in `edge.json` in the data
 * directory.
 */
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import path from 'node:path';
import {
  type IngressProxyDependencies,
  LazyIngressProxy,
  type ProxyAddresses,
} from '../../node-agent/ingress-proxy/lazy-ingress-proxy.js';
import type { LogDestination } from '../../node-agent/ingress-proxy/requests/request-log.js';
import { SharedMemory } from '../../node-agent/volumes/shared-memory.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Clock } from '../../runtime/process/clock.js';
import { isWildcardHost } from '../../schemas/addresses/listen-address.js';
import { type IngressProxyFlags, pickIngressProxyFlags, proxySettingsOf } from '../flags/ingress-proxy-flags.js';
import type { MachineDependencies } from './machine.js';
import { reservedPortsOf } from './reserved-machine-ports.js';
import { furtherOwnAddress, machineAddress } from '../process/machine-address.js';
import { tryReadJson } from '../../runtime/process/try-read.js';

interface PersistedIngressProxy {
  /** The directory of HAProxy's files. */
  readonly folder: string;
  /** The value of `--edge-ports`. */
  readonly ports?: string;
  /** The values of the other flags. */
  readonly flags?: Omit<IngressProxyFlags, 'edgePorts'>;
}

export const ingressProxyFile = 'edge.json';
/** HAProxy's directory inside the data directory, for users who cannot write to /run. */
export const ingressProxyDirectory = 'edge';

const LOG_LIMITS = { bytesMax: 16 * 1024 * 1024, oldFilesMax: 3, daysMax: 0 };
const LOOPBACK = '127.0.0.1';

/** Flags that are not given keep their values from the last start. */
export function openIngressProxy(
  node: string,
  { yes = false, ...options }: IngressProxyFlags & { readonly yes?: boolean },
  deps: MachineDependencies,
  onListening: NonNullable<IngressProxyDependencies['onListening']>,
): LazyIngressProxy {
  const { dataDirectory, clusterId, clock, logger } = deps;
  const persisted = readPersisted(dataDirectory);
  const { edgePorts, ...given } = pickIngressProxyFlags(options);
  const flags = { ...persisted?.flags, ...given };
  const [directory, ports] = [
    persisted?.folder ?? directoryOf(dataDirectory, clusterId),
    edgePorts ?? persisted?.ports,
  ];
  const next = { folder: directory, ...(ports && { ports }), ...(Object.keys(flags).length > 0 && { flags }) };
  if (JSON.stringify(next) !== JSON.stringify(persisted)) persist(dataDirectory, next);
  const [http, https] = ports?.split(',').map(Number) ?? [];
  return new LazyIngressProxy(
    {
      node,
      clock,
      logger,
      directory,
      ...(process.platform === 'linux' && { sharedMemory: new SharedMemory(clusterId) }),
      ...proxyAddressesOf(deps),
      ports: http && https ? { 80: http, 443: https } : undefined,
      reserved: reservedPortsOf(deps),
      settings: proxySettingsOf(flags),
      onListening,
      requestLog: requestLogIn(dataDirectory, clock),
      executable: async () => (await import('./ensure-haproxy.js')).ensureHaproxy(yes),
      makeCertificate: async () =>
        (await import('./ingress-proxy-certificate.js')).createDefaultCertificate(node, deps),
    },
    existsSync(directory),
  );
}

/** Depends on the addresses that the machine has now. */
export function proxyAddressesOf({ ingressProxy: { host } = {}, registration }: MachineDependencies): ProxyAddresses {
  const own = machineAddress() ?? LOOPBACK;
  const address = host === undefined ? own : isIP(host) ? host : LOOPBACK;
  const further = furtherOwnAddress(registration?.externalAddress);
  return {
    addresses: further === undefined ? [address] : [address, further],
    reachedAt: [isWildcardHost(address) ? own : address],
  };
}

/** Lines are dropped if the disk is full. */
function requestLogIn(dataDirectory: string, clock: Clock): LogDestination {
  const file = path.join(dataDirectory, 'edge-access.log');
  return {
    file,
    async open() {
      const { RotatingFile } = await import('../process/rotating-file.js');
      const log = new RotatingFile(file, LOG_LIMITS, { clock, lossLine: () => '', lost: () => {} });
      await log.open().catch(() => {}); // Each later write tries again.
      return log;
    },
  };
}

/** HAProxy's files contain private keys, so they go on a tmpfs if possible. */
const directoryOf = (dataDirectory: string, clusterId: string): string =>
  process.geteuid?.() === 0 && existsSync('/run')
    ? `/run/troupe-edge-${clusterId}`
    : path.resolve(dataDirectory, ingressProxyDirectory);

/** Stops HAProxy and removes its files. Idempotent. */
export async function uninstallIngressProxy(dataDirectory: string): Promise<void> {
  const directory = readPersisted(dataDirectory)?.folder;
  if (directory === undefined || !existsSync(directory)) return;
  const { removeIngressProxy } = await import('../../node-agent/ingress-proxy/remove-ingress-proxy.js');
  await removeIngressProxy(directory);
}

function readPersisted(dataDirectory: string): PersistedIngressProxy | undefined {
  return tryReadJson(path.join(dataDirectory, ingressProxyFile));
}

function persist(dataDirectory: string, persisted: PersistedIngressProxy): void {
  const file = path.join(dataDirectory, ingressProxyFile);
  writeFileAtomicSync(file, `${JSON.stringify(persisted)}\n`, 0o644);
}
