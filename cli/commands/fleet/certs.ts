/** `troupe certs`: shows when the certificates in use expire, and what renews them. */
import { X509Certificate } from 'node:crypto';
import { runsControlPlane } from '../../../schemas/fleet/machines.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { describeLostAddress } from '../../../fleet/state/own-address.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { findCluster } from '../../../client/find-cluster.js';
import { columnsOf } from '../../../server/process/table.js';
import {
  formatCells,
  isNotYetValid,
  getCertificateStatus,
  needsAttention,
  type ObservedCertificate,
  RENEWED_BY,
} from '../../../schemas/findings/certificate-status.js';
import { fleetCertificates } from '../../../fleet/certificates/fleet-certificates.js';
import { fetchServerCertificate } from '../../../server/process/server-certificate.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

export interface CertsOptions extends ConnectOptions {
  /** Path of the fleet file. Used if it exists and no kubeconfig is specified. */
  readonly fleet: string;
  readonly output?: string;
}

const clockHint =
  "A certificate is not yet valid: this machine's clock is behind, or the issuer's was ahead. Correct the clock. " +
  'The cluster then renews its own certificates; copy its kubeconfig again, and run `troupe user add NAME --renew` for users.';

/** The exit code is 1 if a certificate is not yet valid, expires within 30 days or cannot be retrieved. */
export async function certs(options: CertsOptions): Promise<void> {
  const lines = (await collectCertificates(options)).map((seen) => getCertificateStatus(seen, Date.now()));
  const head = ['CERTIFICATE', 'WHERE', 'EXPIRES', 'LEFT', 'RENEWED BY'];
  if (options.output === 'json') stdout.json(lines);
  else stdout.lines(columnsOf([head, ...lines.map(formatCells)]));
  if (lines.some(isNotYetValid)) stderr.line(clockHint);
  if (lines.some(needsAttention)) process.exitCode = 1;
}

/** On a fleet machine, all of the fleet's certificates. Elsewhere, or with an explicit kubeconfig, only the API's. */
async function collectCertificates(options: CertsOptions): Promise<readonly ObservedCertificate[]> {
  const file =
    (options.kubeconfig ?? options.context) === undefined ? findCluster(options, ['fleet'])?.fleet : undefined;
  if (file === undefined) return collectApiCertificates(options);
  const directory = new FleetDirectory(file);
  const fleet = directory.read();
  const lostAddress = describeLostAddress(fleet);
  if (lostAddress !== undefined) stderr.line(lostAddress);
  const isControlPlane = runsControlPlane(fleet);
  return [
    ...(isControlPlane ? await collectApiCertificates({ kubeconfig: directory.kubeconfig }) : []),
    ...(await fleetCertificates(directory)),
  ];
}

/** The server, CA and client certificates that a user of this kubeconfig depends on. */
async function collectApiCertificates(options: ConnectOptions): Promise<readonly ObservedCertificate[]> {
  const client = await ClusterClient.connect(options, { keepsServer: true });
  client.close(); // Only the kubeconfig is needed.
  const { server, config } = client;
  const { dial } = await client.requests.endpoint();
  const { hostname, port } = new URL(server);
  const endpoint = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 443), dial };
  const own = certificateIn(config.user.content('client-certificate'));
  return [
    {
      what: 'API server',
      where: server,
      renewedBy: RENEWED_BY.server,
      seen: await fetchServerCertificate(endpoint),
    },
    {
      what: 'authority of the API',
      where: 'kubeconfig',
      renewedBy: RENEWED_BY.ca,
      seen: certificateIn(config.cluster.content('certificate-authority')) ?? 'not in the kubeconfig',
    },
    ...(own === undefined
      ? []
      : [
          {
            what: `client ${/CN=(.*)/.exec(own.subject)?.[1] ?? ''}`.trim(),
            where: 'kubeconfig',
            renewedBy: 'the API server, in its directory, after two thirds of its lifetime: copy the kubeconfig again',
            seen: own,
          },
        ]),
  ];
}

function certificateIn(pem: string | undefined): X509Certificate | undefined {
  return pem ? new X509Certificate(pem) : undefined;
}
