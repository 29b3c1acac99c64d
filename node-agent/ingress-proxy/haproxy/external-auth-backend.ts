/** The backend for an authentication server outside the cluster. */
import { isIP } from 'node:net';
import type { AuthServer } from '../../../networking/proxy/proxy-filters.js';
import { isHostName } from '../../../networking/proxy/safe-strings.js';
import { isSet } from './config-text.js';
import type { ProxyBackend } from './proxy-files.js';
import type { SharedSections } from './shared-sections.js';

/** The author of an Ingress must not reach the node's loopback services or a cloud's metadata service. */
const NODE_ONLY = [
  '0.0.0.0/8',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '100.100.100.200',
  '::/127',
  'fe80::/10',
  'fd00:ec2::/32',
];

/** `nameservers`: as `dns.getServers` returns them. The address is checked after each lookup. */
export function externalAuthBackend(
  shared: SharedSections,
  { host, port, isTls }: Extract<AuthServer, { kind: 'external' }>,
  nameservers: readonly string[],
): ProxyBackend {
  const family = isIP(host);
  const isResolved = family === 0 && isHostName(host) && nameservers.length > 0;
  if (family === 0 && !isResolved) return { lines: ['http-request deny deny_status 502'], servers: new Map() };
  if (isResolved)
    shared.sections.set('resolvers system', [...nameservers.map(nameserverLine), 'accepted_payload_size 4096']);
  const tls = `ssl verify required ca-file @system-ca verifyhost ${host} sni str(${host})`;
  return {
    lines: [
      isResolved
        ? `http-request do-resolve(txn.address,system,ipv4) str(${host})`
        : `http-request set-var(txn.address) ipv${family}(${host})`,
      `http-request deny deny_status 502 if !${isSet('address')} || { var(txn.address) -m ip ${NODE_ONLY.join(' ')} }`,
      'http-request set-dst var(txn.address)',
    ],
    servers: new Map([['external', { place: `0.0.0.0:${port}`, options: isTls ? tls : '', weight: 1 }]]),
  };
}

function nameserverLine(server: string, index: number): string {
  const family = isIP(server);
  return `nameserver n${index} ${family === 0 ? server : family === 4 ? `${server}:53` : `[${server}]:53`}`;
}
