/** All that a running extension knows of the world. The simulator replaces each port. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { ApiTransport } from '../../client/transport/api-transport.js';

export interface ExtensionPorts {
  readonly api: ApiTransport;
  readonly clock: Clock;
  readonly turn: Turn;
  /** Failures of the extension's own functions are logged with the fields `key` and `error`, which is the Error. */
  readonly logger: Logger;
  /** Identifies this process in the Lease. It must differ after a restart. */
  readonly identity: string;
  /** What the extension's functions receive as `external`. */
  readonly external: unknown;
}
