/** Registers a deployed admission rule with the API server. */
import type { IValidatingWebhook } from '../../../schemas/api/admissionregistration-v1.js';
import { StatusError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { Namespace, Service } from '../../../sdk/definitions/built-in-kinds.js';
import type { ExtensionObject } from '../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE, isSameKind } from '../../../sdk/manifests/names.js';
import { podLayout } from '../../../sdk/manifests/workload-manifests.js';
import { collectionPath } from '../../../sdk/runner/object-api.js';
import { type ExtensionCluster, waitUntil, webhookKinds } from './extension-cluster.js';

const REACH_MS = 30_000;
const PROBE_MS = 10_000;

/** Old and new pods serve side by side during a rollout, so the registered webhooks must trust the CAs of both. */
export async function trustCa(cluster: ExtensionCluster, parts: readonly KubeObject[], ca: string): Promise<void> {
  for (const part of parts) {
    const kind = webhookKinds.find((one) => isSameKind(one, part));
    const [webhook]: readonly IValidatingWebhook[] = part['webhooks'] ?? [];
    const trusted = atob(webhook?.clientConfig.caBundle ?? '');
    if (!kind || !webhook || trusted.includes(atob(ca))) continue;
    const clientConfig = { ...webhook.clientConfig, caBundle: btoa(`${trusted}\n${atob(ca)}`) };
    await cluster.objects.patch(kind, part.metadata.name, { webhooks: [{ ...webhook, clientConfig }] });
  }
}

/** A firewall often lets the API server reach only a few ports. The webhook would then fail every write that it matches. */
export async function awaitReachable({ requests }: ExtensionCluster, name: string): Promise<void> {
  const path = `${collectionPath(Service, EXTENSION_NAMESPACE)}/https:${name}:443/proxy/`;
  let cause = '';
  const isReached = () =>
    requests.json('GET', path, { silenceMs: PROBE_MS, retry: 'never' }).then(
      () => true,
      (error: Error) => {
        cause = error.message;
        // The pod answers 400. With 403, this user may not use the proxy, so nothing can be checked.
        return error instanceof StatusError && error.code < 500;
      },
    );
  await waitUntil(name, REACH_MS, isReached).catch(() => {
    throw new Error(
      `the API server cannot reach port ${podLayout.webhookPort} of the pods of ${name} (${cause}): check firewalls and NetworkPolicies`,
    );
  });
}

/** The namespace owns them, because deleting it deletes the pods, without which they would reject writes. */
export async function registerWebhooks(cluster: ExtensionCluster, webhooks: readonly ExtensionObject[]): Promise<void> {
  const { apiVersion, kind, metadata } = (await cluster.objects.get(Namespace, EXTENSION_NAMESPACE))!;
  const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid }];
  await cluster.apply(webhooks.map((webhook) => ({ ...webhook, metadata: { ...webhook.metadata, ownerReferences } })));
}
