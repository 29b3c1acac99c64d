/** Lets hosts and gateways pick up a CA rotation (`troupe certs rotate-ca`) within seconds, without a restart. */
import type { ClusterCertificates, RecordStore } from '../../gateway/access/certificates.js';
import { trustedPem } from '../../gateway/access/stored-ca.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { ControllerHost } from '../../runtime/host/controller-host.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { controllerType } from '../../runtime/snapshots/slots.js';
import type { Cleanups } from '../process/process-ports.js';
import type { RenewalTrigger } from '../auth/served-certificates.js';

export const CA_RECORD = 'certificates/ca';
export const CA_POLL_MS = 2_000;

interface Process {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly cleanups: Cleanups;
}

/**
 * Renews when the CA's record changes or a clock change invalidates the certificates in use. Retries on failure,
 * because a gateway must wait for a host to issue the administrator's certificate.
 */
export function onCaChange(
  records: Pick<RecordStore, 'getRecord'>,
  { clock, logger, cleanups }: Process,
): RenewalTrigger {
  return (renew, areValid) => {
    let followed = '';
    let timer: Timer | undefined;
    const compare = async () => {
      const stored = Buffer.from((await records.getRecord(CA_RECORD)) ?? []).toString();
      if (stored !== followed || !areValid()) await renew();
      followed = stored;
    };
    const check = async () => {
      await compare().catch((error: Error) =>
        logger.debug({ error: error.message }, 'failed to check for a CA rotation'),
      );
      if (timer) timer = later();
    };
    const later = (): Timer => clock.after(CA_POLL_MS, () => void check());
    timer = later();
    cleanups.push(() => {
      timer?.cancel();
      timer = undefined;
    });
  };
}

/** Controllers that receive the CA when they are created, and so must be restarted. */
const caPublishers = ['root-ca-cert-publisher', 'tokens-controller', 'cluster-authentication-trust-controller'];
const CLUSTER_INFO = 'kube-public/cluster-info';

/** Updates the objects that publish the CA to pods, aggregated API servers and joining kubelets. Idempotent. */
export async function publishCa(
  { ca }: ClusterCertificates,
  controllers: ControllerHost,
  client: ResourceClient,
): Promise<void> {
  for (const name of caPublishers) if (controllers.running.includes(name)) await controllers.open(controllerType(name));
  const info = await client.read('configmaps', CLUSTER_INFO);
  if (!info) return;
  const line = `certificate-authority-data: ${Buffer.from(trustedPem(ca)).toString('base64')}`;
  await client.update('configmaps', CLUSTER_INFO, info.object.metadata.uid, (object) => {
    const before: string | undefined = object['data']?.kubeconfig;
    const kubeconfig = before?.replace(/certificate-authority-data: \S+/, line);
    return kubeconfig === before ? undefined : { ...object, data: { ...object['data'], kubeconfig } };
  });
}
