/**
 * Publishes the ConfigMap from which extension API servers learn which CAs to trust. Restores it if it was deleted or
 * has other content.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { FrontProxy } from '../../../runtime/aggregation/remote-servers.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { extensionAuthentication } from '../../../schemas/kinds/core/extension-authentication.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { isAlreadyExists } from '../write-errors.js';

const KEY = 'kube-system/extension-apiserver-authentication';

const trustView: ViewSpec<KubeObject> = {
  type: 'configmaps',
  concerns: (key) => key === KEY,
  isInMetadataFeed: true,
  project: (object) => object,
};

export class ClusterAuthenticationController implements Controller {
  readonly name = 'cluster-authentication-trust-controller';
  readonly concurrency = 1;
  #trust!: View<KubeObject>;

  constructor(
    private readonly clientCaPem: string,
    private readonly frontProxy: FrontProxy,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#trust = await context.views.of(trustView);
    context.enqueue(KEY);
    context.watchChanges(this.#trust, ({ key }) => [key]);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const { caPem: frontProxyCaPem } = await this.frontProxy.certificates();
    const wanted = extensionAuthentication({ clientCaPem: this.clientCaPem, frontProxyCaPem });
    const present = this.#trust.get(key);
    if (!present)
      await client.create('configmaps', wanted).catch((error: unknown) => {
        if (!isAlreadyExists(error)) throw error;
      });
    else if (!deepEqual(present['data'], wanted['data']))
      await client.update('configmaps', key, present.metadata.uid, (object) => ({ ...object, data: wanted['data'] }));
    return done;
  }
}
