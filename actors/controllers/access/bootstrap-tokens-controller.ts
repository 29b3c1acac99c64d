/**
 * Deletes expired bootstrap tokens and signs the `cluster-info` ConfigMap with each valid signing token, so that a
 * client that has only a token can verify the cluster:
 * https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens/#configmap-signing.
 */
import { createHmac } from 'node:crypto';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import {
  BOOTSTRAP_SECRET,
  type BootstrapToken,
  bootstrapTokenOf,
} from '../../../schemas/kinds/access/bootstrap-token.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';

const INFO = 'kube-public/cluster-info';
const SIGNATURE = 'jws-kubeconfig-';

const infoView: ViewSpec<KubeObject> = {
  type: 'configmaps',
  concerns: (key) => key === INFO,
  isInMetadataFeed: true,
  project: (object) => object,
};

type StoredToken = BootstrapToken & { readonly uid: string };

const tokensView: ViewSpec<StoredToken> = {
  type: 'secrets',
  concerns: (_, { type }) => type === BOOTSTRAP_SECRET,
  project(object, key) {
    const token = bootstrapTokenOf(key, object);
    return token && { ...token, uid: object.metadata.uid };
  },
};

/** Returns a compact HS256 JWS with the payload omitted. */
export function detachedSignature(content: string, { id, secret }: Pick<BootstrapToken, 'id' | 'secret'>): string {
  const encode = (text: string) => Buffer.from(text).toString('base64url');
  const header = encode(JSON.stringify({ alg: 'HS256', kid: id }));
  const signature = createHmac('sha256', secret)
    .update(`${header}.${encode(content)}`)
    .digest('base64url');
  return `${header}..${signature}`;
}

export class BootstrapTokensController implements Controller {
  readonly name = 'bootstrap-signer';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #tokens!: View<StoredToken>;
  #info!: View<KubeObject>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    const { views } = context;
    [this.#tokens, this.#info] = await Promise.all([views.of(tokensView), views.of(infoView)]);
    context.watch(this.#tokens, (_, key) => [key, INFO]);
    context.watch(this.#info, () => [INFO]);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === INFO) return this.#sign(client);
    const token = this.#tokens.get(key);
    if (!token || token.expiresAtMs === Number.POSITIVE_INFINITY) return done;
    const leftMs = token.expiresAtMs - this.#context.clock.now();
    if (leftMs > 0) return again(leftMs);
    await unlessGone(client.delete('secrets', key, { preconditions: { uid: token.uid } }));
    return done;
  }

  async #sign(client: ResourceClient): Promise<Outcome> {
    const info = this.#info.get(INFO);
    if (!info) return done;
    const { kubeconfig, ...data } = (info['data'] ?? {}) as Readonly<Record<string, string>>;
    const nowMs = this.#context.clock.now();
    const signing = kubeconfig
      ? [...this.#tokens.all()].filter(([, { signs, expiresAtMs }]) => signs && expiresAtMs > nowMs)
      : [];
    const wanted = new Map(
      signing.map(([, token]) => [`${SIGNATURE}${token.id}`, detachedSignature(kubeconfig!, token)]),
    );
    const gone = Object.keys(data).filter((field) => field.startsWith(SIGNATURE) && !wanted.has(field));
    const changed = [...wanted].filter(([field, signature]) => data[field] !== signature);
    if (gone.length + changed.length === 0) return done;
    const patch = {
      data: { ...Object.fromEntries(gone.map((field) => [field, null])), ...Object.fromEntries(changed) },
    };
    const { uid, resourceVersion } = info.metadata;
    const preconditions = { uid, resourceVersion };
    await unlessGone(client.patch('configmaps', INFO, { patchType: 'merge', patch, target: '', preconditions }));
    return done;
  }
}
