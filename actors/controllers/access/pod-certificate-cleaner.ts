/** Deletes PodCertificateRequests a quarter of an hour after their creation, whatever their state, as Kubernetes does. */
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { podCertificateRequest } from '../../../schemas/kinds/access/pod-certificate-request.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { unlessGone } from '../write-errors.js';

const LIFETIME_MS = 15 * 60_000;

interface Expiring {
  readonly uid: string;
  readonly expiresAtMs: number;
}

const requestsView: ViewSpec<Expiring> = {
  type: podCertificateRequest.type,
  project: ({ metadata }) => ({ uid: metadata.uid, expiresAtMs: parseTime(metadata.creationTimestamp) + LIFETIME_MS }),
};

export class PodCertificateCleaner implements Controller {
  readonly name = 'podcertificaterequestcleaner';
  readonly concurrency = 5;
  #context!: ControllerContext;
  #requests!: View<Expiring>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#requests = await context.views.of(requestsView);
    context.watch(this.#requests, (_, key) => [key]);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const request = this.#requests.get(key);
    if (!request) return done;
    const leftMs = request.expiresAtMs - this.#context.clock.now();
    if (leftMs > 0) return again(leftMs);
    await unlessGone(client.delete(requestsView.type, key, { preconditions: { uid: request.uid } }));
    return done;
  }
}
