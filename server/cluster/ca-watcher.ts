/** Lets hosts and gateways pick up a CA rotation (`troupe certs rotate-ca`) within seconds, without a restart. */
import type { RecordStore } from '../../gateway/access/certificates.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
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
