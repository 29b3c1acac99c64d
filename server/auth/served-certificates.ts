/** Renews the serving and admin certificates while the process runs, because it may outlive them. */
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { isValidAt, validityOf } from '../../gateway/access/certificate-lifetime.js';
import { trustedPem } from '../../gateway/access/stored-ca.js';
import type { GatewayServer } from '../../gateway/gateway-server.js';
import type { TlsFiles } from '../../gateway/http/https-server.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { runDaily } from '../../runtime/process/run-daily.js';
import type { Logger } from '../../runtime/process/logger.js';
import { type ServedCluster, writeKubeconfig } from './kubeconfig-file.js';

export interface ServedApi extends ServedCluster {
  readonly server: Pick<GatewayServer, 'renewCertificates'>;
  readonly certificates: ClusterCertificates;
  /** Called after a renewal. If it rejects, the next check calls it again. */
  readonly onRenewed?: (next: ClusterCertificates) => Promise<void>;
}

interface Process {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly dataDirectory: string;
  readonly cleanups: (() => void)[];
}

export function tlsOf({ server, ca }: ClusterCertificates): TlsFiles {
  return { certificatePem: server.certificatePem, keyPem: server.keyPem, caPem: trustedPem(ca) };
}

/** Triggers renewals in addition to the daily one. `areValid` reports whether the certificates in use are valid now. */
export type RenewalTrigger = (renew: () => Promise<void>, areValid: () => boolean) => void;

const VALIDITY_CHECK_MS = 5_000;

/** Renews within seconds after the clock was set to a time at which the certificates in use are not valid. */
export function whenInvalid({
  clock,
  logger,
  cleanups,
}: Pick<Process, 'clock' | 'logger' | 'cleanups'>): RenewalTrigger {
  return (renew, areValid) => {
    const schedule = (): Timer =>
      clock.after(VALIDITY_CHECK_MS, () => {
        timer = schedule();
        if (areValid()) return;
        renew().catch((error: Error) => logger.warn({ error: error.message }, 'failed to renew certificates'));
      });
    let timer = schedule();
    cleanups.push(() => timer.cancel());
  };
}

/** Checks daily and renews certificates that expire soon. Calls `changed` with the new ones. */
export function followCertificates(
  certificates: ClusterCertificates,
  { clock, logger, cleanups }: Pick<Process, 'clock' | 'logger' | 'cleanups'>,
  changed: (next: ClusterCertificates) => unknown = () => {},
  trigger?: RenewalTrigger,
): void {
  let current = certificates;
  let periods = periodsOf(current);
  const renew = async () => {
    const next = await current.renew();
    if (!isSame(next, current)) await changed(next);
    current = next;
    periods = periodsOf(next);
  };
  const end = runDaily(clock, () => {
    renew().catch((error: Error) => logger.warn({ error: error.message }, 'failed to renew certificates'));
  });
  cleanups.push(end);
  trigger?.(renew, () => periods.every((period) => isValidAt(period, clock.now())));
}

const periodsOf = ({ ca, server, admin }: ClusterCertificates) =>
  [ca, server, admin].map(({ certificatePem }) => validityOf(certificatePem));

/**
 * Writes the admin kubeconfig and returns its path. After each renewal, rewrites it and installs the new serving
 * certificate.
 */
export function maintainCertificates(served: ServedApi, process: Process, trigger?: RenewalTrigger): string {
  const { server, certificates } = served;
  followCertificates(
    certificates,
    process,
    (next) => {
      server.renewCertificates(tlsOf(next));
      writeKubeconfig(process.dataDirectory, served, next);
      return served.onRenewed?.(next);
    },
    trigger,
  );
  return writeKubeconfig(process.dataDirectory, served, certificates);
}

const isSame = (a: ClusterCertificates, b: ClusterCertificates): boolean =>
  trustedPem(a.ca) === trustedPem(b.ca) &&
  (['server', 'admin'] as const).every((name) => a[name].certificatePem === b[name].certificatePem);
