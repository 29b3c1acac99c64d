/** Publishes the CAs that verify the API server as a ClusterTrustBundle, and deletes those of earlier CAs. */
import { createHash } from 'node:crypto';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { clusterTrustBundle } from '../../../schemas/kinds/access/cluster-trust-bundle.js';
import { trustBundlePrefixOf } from '../../../schemas/kinds/pod/signer-name.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';

const SIGNER = 'kubernetes.io/kube-apiserver-serving';
const { type, kind } = clusterTrustBundle;

const bundlesView: ViewSpec<KubeObject> = {
  type,
  concerns: (_key, fields) => fields['spec.signerName'] === SIGNER,
  project: (object) => object,
};

export class TrustBundlePublisher implements Controller {
  readonly name = 'kube-apiserver-serving-clustertrustbundle-publisher';
  readonly concurrency = 1;
  #bundles!: View<KubeObject>;

  constructor(private readonly caPem: string) {}

  async start(context: ControllerContext): Promise<void> {
    this.#bundles = await context.views.of(bundlesView);
    context.enqueue(SIGNER);
    context.watchChanges(this.#bundles, () => [SIGNER]);
  }

  async reconcile(_key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const name = trustBundlePrefixOf(SIGNER) + createHash('sha256').update(this.caPem).digest('hex').slice(0, 24);
    const spec = { signerName: SIGNER, trustBundle: this.caPem };
    const present = this.#bundles.get(name);
    if (!present)
      await unlessGone(client.create(type, { apiVersion: 'certificates.k8s.io/v1', kind, metadata: { name }, spec }));
    else if (present['spec'].trustBundle !== this.caPem)
      await client.update(type, name, present.metadata.uid, (object) => ({ ...object, spec }));
    const others = Array.from(this.#bundles.all(), ([key]) => key).filter((key) => key !== name);
    for (const key of others) await unlessGone(client.delete(type, key));
    return done;
  }
}
