/**
 * Cleans up the ServiceAccount tokens that Kubernetes generated automatically before 1.24 and that were imported with a
 * backup. A token unused for a year is invalidated by a label; removing the label reactivates it. After another year it
 * is deleted:
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#legacy-serviceaccount-token-cleaner.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import { dayOf, INVALID_SINCE } from '../../../schemas/kinds/access/token-use.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { inBatches } from '../in-batches.js';
import { unlessGone } from '../write-errors.js';
import { isUnused, podSecretsView, type TokenSecret, tokenSecretsView, wasInvalid } from './unused-tokens.js';

const SWEEP = 'sweep';
const DAY_MS = 86_400_000;
const UNUSED_DAYS = 365;
/** The ConfigMap that records since when token use is tracked. Kubernetes defines its name. */
const TRACKING = { namespace: 'kube-system', name: 'kube-apiserver-legacy-service-account-token-tracking' };

export class UnusedTokensController implements Controller {
  readonly name = 'legacy-service-account-token-cleaner';
  readonly home = podsHome;
  readonly concurrency = 1;
  #context!: ControllerContext;
  #secrets!: View<TokenSecret>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#secrets = await context.views.of(tokenSecretsView);
    context.watchChanges(this.#secrets, ({ before }) => (before ? [] : [SWEEP]));
    context.enqueue(SWEEP);
  }

  async reconcile(_key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (this.#secrets.size === 0) return done;
    const nowMs = this.#context.clock.now();
    const limit = dayOf(nowMs - UNUSED_DAYS * DAY_MS);
    if ((await trackedSince(client, dayOf(nowMs))) < limit) {
      const unused = [...this.#secrets.all()].filter(([, secret]) => isUnused(secret, limit));
      await inBatches(unused, ([key, secret]) => this.#clean(key, secret, limit, client));
    }
    return again(DAY_MS);
  }

  async #clean(key: ObjectKey, secret: TokenSecret, limit: string, client: ResourceClient): Promise<void> {
    if (!(await isOfAccount(secret, client)) || (await this.#isInPod(key))) return;
    const { uid, resourceVersion, invalidSince } = secret;
    if (!wasInvalid(secret)) {
      const patch = { metadata: { labels: { [INVALID_SINCE]: dayOf(this.#context.clock.now()) } } };
      const preconditions = { uid, resourceVersion };
      await unlessGone(client.patch('secrets', key, { patchType: 'merge', patch, target: '', preconditions }));
    } else if (invalidSince < limit)
      await unlessGone(client.delete('secrets', key, { preconditions: { uid, resourceVersion } }));
  }

  async #isInPod(secret: ObjectKey): Promise<boolean> {
    const pods = await this.#context.views.of(podSecretsView);
    return !pods.by('secret', secret).next().done;
  }
}

/** Returns the day on which tracking began. It is recorded lazily, once the first token Secret exists. */
async function trackedSince(client: ResourceClient, today: string): Promise<string> {
  const { namespace, name } = TRACKING;
  const stored = await client.read('configmaps', `${namespace}/${name}`);
  if (stored) return String(stored.object['data']?.since ?? today);
  await client.create('configmaps', {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: TRACKING,
    data: { since: today },
  });
  return today;
}

/** Whether the ServiceAccount lists the Secret, which marks it as auto-generated. Manually created tokens stay. */
async function isOfAccount({ account, accountUid, name }: TokenSecret, client: ResourceClient): Promise<boolean> {
  const object = (await client.read('serviceaccounts', account))?.object;
  const names = (object?.['secrets'] ?? []) as readonly { readonly name?: string }[];
  return (!accountUid || object?.metadata.uid === accountUid) && names.some((secret) => secret.name === name);
}
