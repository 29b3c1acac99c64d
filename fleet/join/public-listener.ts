/** Keeps the join server listening on the port of this node's public endpoint, if it has one. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { JoinListener } from './join-listener.js';

const RETRY_MS = 5_000;
/** A former port stays open this long, so that its workers receive the update that names the new one. */
const LINGER_MS = 30_000;

export class PublicListener {
  #current: JoinListener | undefined;
  #former: JoinListener | undefined;
  #retry: Timer | undefined;

  constructor(
    private readonly create: (port: number) => JoinListener,
    private readonly ports: { readonly clock: Clock; readonly logger: Logger },
  ) {}

  /** Idempotent. A port that is in use is logged once and retried until it is free. */
  listenOn(port: number | undefined): void {
    if (port === this.#current?.port) return;
    this.#retry?.cancel();
    this.#former?.stop();
    const former = this.#current;
    this.#former = former;
    if (former) this.ports.clock.after(LINGER_MS, () => former.stop());
    this.#current = port === undefined ? undefined : this.create(port);
    if (this.#current) this.#start(this.#current, true);
  }

  reloadCertificate(): void {
    this.#current?.reloadCertificate();
  }

  stop(): void {
    this.listenOn(undefined);
    this.#former?.stop();
  }

  #start(listener: JoinListener, isFirst: boolean): void {
    const { clock, logger } = this.ports;
    listener.start().catch((error: Error) => {
      if (isFirst)
        logger.error(
          { port: listener.port, error: error.message },
          'failed to listen on the public endpoint: free the port, or choose another with `troupe machines expose`',
        );
      if (listener === this.#current) this.#retry = clock.after(RETRY_MS, () => this.#start(listener, false));
    });
  }
}
