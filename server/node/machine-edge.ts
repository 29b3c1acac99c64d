/**
 * Sets up this node's ingress proxy. Its flags and HAProxy's directory are persisted in `edge.json` in the data
 * directory.
 */
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import path from 'node:path';
import { LazyIngressProxy } from '../../node-agent/ingress-proxy/lazy-ingress-proxy.js';
import type { LogDestination } from '../../node-agent/ingress-proxy/requests/request-log.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Clock } from '../../runtime/process/clock.js';
import { isWildcardHost } from '../../schemas/addresses/listen-address.js';
import { type EdgeFlags, edgeFlagsIn, proxySettingsOf } from '../flags/edge-flags.js';
import type { MachineParts } from './machine.js';
import { machineAddress } from '../process/machine-address.js';

interface KeptEdge {
  /** The directory of HAProxy's files. */
  readonly folder: string;
  /** The value of `--edge-ports`. */
  readonly ports?: string;
  /** The values of the other flags. */
  readonly flags?: Omit<EdgeFlags, 'edgePorts'>;
}

export const edgeFile = 'edge.json';
/** HAProxy's directory inside the data directory, for users who cannot write to /run. */
export const edgeFolder = 'edge';

const LOG_LIMITS = { bytesMax: 16 * 1024 * 1024, oldFilesMax: 3, daysMax: 0 };
const LOOPBACK = '127.0.0.1';

/** Flags that are not given keep their values from the last start. */
export function openEdge(
  node: string,
  { yes = false, ...options }: EdgeFlags & { readonly yes?: boolean },
  parts: MachineParts,
): LazyIngressProxy {
  const { dataFolder, clusterId, clock, logger, edge: { host } = {} } = parts;
  const kept = keptEdge(dataFolder);
  const { edgePorts, ...given } = edgeFlagsIn(options);
  const flags = { ...kept?.flags, ...given };
  const [folder, ports] = [kept?.folder ?? folderOf(dataFolder, clusterId), edgePorts ?? kept?.ports];
  const next = { folder, ...(ports && { ports }), ...(Object.keys(flags).length > 0 && { flags }) };
  if (JSON.stringify(next) !== JSON.stringify(kept)) keepEdge(dataFolder, next);
  const [http, https] = ports?.split(',').map(Number) ?? [];
  const own = machineAddress() ?? LOOPBACK;
  const address = host === undefined ? own : isIP(host) ? host : LOOPBACK;
  return new LazyIngressProxy(
    {
      node,
      clock,
      logger,
      folder,
      addresses: [address],
      reachedAt: [isWildcardHost(address) ? own : address],
      ports: http && https ? { 80: http, 443: https } : undefined,
      settings: proxySettingsOf(flags),
      requestLog: requestLogIn(dataFolder, clock),
      program: async () => (await import('./haproxy-program.js')).haproxyProgram(yes),
      makeCertificate: async () => (await import('./edge-certificate.js')).edgeCertificate(node, parts),
    },
    existsSync(folder),
  );
}

/** Lines are dropped if the disk is full. */
function requestLogIn(dataFolder: string, clock: Clock): LogDestination {
  const file = path.join(dataFolder, 'edge-access.log');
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
const folderOf = (dataFolder: string, clusterId: string): string =>
  process.geteuid?.() === 0 && existsSync('/run')
    ? `/run/troupe-edge-${clusterId}`
    : path.resolve(dataFolder, edgeFolder);

/** Stops HAProxy and removes its files. Idempotent. */
export async function removeEdgeOf(dataFolder: string): Promise<void> {
  const folder = keptEdge(dataFolder)?.folder;
  if (folder === undefined || !existsSync(folder)) return;
  const { removeIngressProxy } = await import('../../node-agent/ingress-proxy/remove-ingress-proxy.js');
  await removeIngressProxy(folder);
}

function keptEdge(dataFolder: string): KeptEdge | undefined {
  try {
    return JSON.parse(readFileSync(path.join(dataFolder, edgeFile), 'utf8')) as KeptEdge;
  } catch {
    return undefined;
  }
}

function keepEdge(dataFolder: string, kept: KeptEdge): void {
  const file = path.join(dataFolder, edgeFile);
  writeFileAtomicSync(file, `${JSON.stringify(kept)}\n`, 0o644);
}
