/** Follows the health that a DRA driver reports for its devices. A report that is not repeated in time expires. */
import { GrpcClient } from '../../runtime/grpc/grpc-client.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { DeviceHealth } from './claim-host.js';
import { watchHealth } from './dra-messages.js';

/** The kubelet's default. A driver can choose another for each device. */
const TIMEOUT_SECONDS = 30;
/** Kubernetes' limit in a pod's status. */
const MESSAGE_LENGTH_MAX = 1_024;
/** Far more than a node has. */
const DEVICES_MAX = 16_384;
const HEALTHS = ['Unknown', 'Healthy', 'Unhealthy'] as const;

export class ReportedHealth {
  /** By `<pool>/<device>`. */
  readonly #reports = new Map<string, { readonly state: DeviceHealth; readonly expiresAtMs: number }>();
  #stream: { readonly path: string; readonly client: GrpcClient } | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly onChange: () => void,
  ) {}

  of(pool: string, device: string): DeviceHealth | undefined {
    return this.#reports.get(`${pool}/${device}`)?.state;
  }

  /** Idempotent. Call it regularly, to reconnect. `service` is the name under which the driver has registered it. */
  follow(path: string, service: string): void {
    if (this.#stream?.path === path) return;
    this.stop();
    const stream = (this.#stream = { path, client: new GrpcClient(path, this.clock) });
    const close = () => void (this.#stream === stream && this.stop());
    stream.client
      .listen(watchHealth(service), {}, ({ devices = [] }) => {
        const changes = devices.map(({ id: { pool = '', device = '' } = {}, health = 0, timeoutSeconds, message }) => {
          const state = {
            health: HEALTHS[health] ?? 'Unknown',
            ...(message && { message: message.slice(0, MESSAGE_LENGTH_MAX) }),
          };
          return this.#record(`${pool}/${device}`, state, timeoutSeconds);
        });
        if (changes.includes(true)) this.onChange();
      })
      .then(close, close);
  }

  /** Call it regularly. */
  expire(): void {
    const { size } = this.#reports;
    for (const [id, { expiresAtMs }] of this.#reports)
      if (expiresAtMs <= this.clock.monotonic()) this.#reports.delete(id);
    if (this.#reports.size < size) this.onChange();
  }

  stop(): void {
    this.#stream?.client.close();
    this.#stream = undefined;
  }

  /** Returns whether the state has changed. */
  #record(id: string, state: DeviceHealth, timeoutSeconds = 0): boolean {
    const before = this.#reports.get(id)?.state;
    if (!before && this.#reports.size >= DEVICES_MAX) return false;
    const expiresAtMs = this.clock.monotonic() + 1_000 * (timeoutSeconds > 0 ? timeoutSeconds : TIMEOUT_SECONDS);
    this.#reports.set(id, { state, expiresAtMs });
    return before?.health !== state.health || before.message !== state.message;
  }
}
