/**
 * Logs asynchronous bus errors. A denied subscription is also explained on the console, because the process would
 * otherwise just seem to hang.
 */
import type { BusIdentity } from '../../bus/nats/wire-subjects.js';
import { nodesSubject } from '../../bus/subjects.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Progress } from '../process/progress.js';

const REFUSED = 'NATS refused the subscription to ';

export function createBusErrorReporter(
  cluster: string,
  { role, name }: BusIdentity,
  { logger, progress }: { readonly logger: Logger; readonly progress: Progress },
): (message: string) => void {
  let isReported = false;
  return (message) => {
    if (message.startsWith(`${REFUSED}${cluster}.${nodesSubject('')}`)) {
      const reason = "this node's NATS permissions lack the subject, so hosts send it these changes individually";
      logger.warn({}, `${message}: ${reason}; run troupe permissions again`);
      return;
    }
    logger.warn({}, message);
    if (isReported || !message.startsWith(REFUSED)) return;
    isReported = true;
    progress.print(`${message}: the NATS user does not belong to ${role} ${name}; check --name`);
  };
}
