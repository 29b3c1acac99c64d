/** Publishes a failure of the whole directory for `troupe problems`, and withdraws it. */
import { type Call, ClusterClient, MACHINE_CLIENT, ServerError } from '../../client/cluster-client.js';
import {
  type DirectoryFailure,
  FAILURE_RENEWAL_MS,
  FAILURE_SECRET_PREFIX,
} from '../../schemas/manifests/directory-failure.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { ManifestsOptions } from './watch-manifests.js';

export const isNotFound = (error: unknown): boolean => error instanceof ServerError && error.status.code === 404;

/** No method rejects. While the API is unreachable, only the log has the failure. */
export class FailureReport {
  /** An earlier process may have left a report. */
  #mayExist = true;
  #renewalMs = Number.NEGATIVE_INFINITY;
  readonly #name: string;

  constructor(private readonly options: Pick<ManifestsOptions, 'kubeconfig' | 'node' | 'clock'>) {
    this.#name = FAILURE_SECRET_PREFIX + options.node;
  }

  /** Call it after every failure, so that the report does not expire. */
  async publish(message: string): Promise<void> {
    const { clock } = this.options;
    if (clock.monotonic() < this.#renewalMs) return;
    this.#mayExist = true;
    const stringData: DirectoryFailure = { message, time: formatTime(clock.now()) };
    const isSent = await this.#send('PATCH', {
      query: { fieldManager: 'troupe-manifests', force: 'true' },
      contentType: 'application/apply-patch+yaml',
      body: { apiVersion: 'v1', kind: 'Secret', metadata: { name: this.#name }, stringData },
    });
    if (isSent) this.#renewalMs = clock.monotonic() + FAILURE_RENEWAL_MS;
  }

  async withdraw(): Promise<void> {
    this.#renewalMs = Number.NEGATIVE_INFINITY;
    if (this.#mayExist) this.#mayExist = !(await this.#send('DELETE'));
  }

  /** Returns false if the request must be repeated. */
  async #send(method: string, call?: Call): Promise<boolean> {
    let client: ClusterClient | undefined;
    try {
      client = await ClusterClient.connect({ kubeconfig: this.options.kubeconfig }, MACHINE_CLIENT);
      await client.json(method, `/api/v1/namespaces/kube-system/secrets/${this.#name}`, call);
      return true;
    } catch (error) {
      return method === 'DELETE' && isNotFound(error);
    } finally {
      client?.close();
    }
  }
}
