/** Renews the certificate of each admission rule in its last year. A key is the name of its webhook configurations. */
import { objectsView } from '../../actors/controllers/object-view.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../runtime/reconcile/controller.js';
import type { View } from '../../runtime/views/view.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { IValidatingWebhook } from '../../schemas/api/admissionregistration-v1.js';
import type { IDeploymentSpec } from '../../schemas/api/apps-v1.js';
import {
  certificateAnnotationOf,
  EXTENSION_NAMESPACE,
  qualifiedNameOf,
  tlsSecretNameOf,
} from '../../schemas/extension-names.js';
import { keyOf, type KubeObject, type ObjectKey, type OwnershipInfo } from '../../schemas/meta/object.js';
import { isRenewalDue, issueWebhookCertificate, type TlsData } from './webhook-certificate.js';

const TYPES = ['mutating', 'validating'].map((kind) => `${kind}webhookconfigurations.admissionregistration.k8s.io`);
const PREFIX = qualifiedNameOf('');
const RECHECK_MS = 24 * 3_600_000;
/** On a Secret until the webhooks and the Deployment have its certificate, so that an interrupted renewal resumes. */
const RENEWING = 'troupe.dev/renewing';

export class WebhookCertificateController implements Controller {
  readonly name = 'extension-certificate-controller';
  readonly concurrency = 1;
  #clock!: Clock;
  #configurations: readonly View<OwnershipInfo>[] = [];

  constructor(private readonly random: Random) {}

  async start({ views, watch, clock }: ControllerContext): Promise<void> {
    this.#clock = clock;
    this.#configurations = await Promise.all(TYPES.map((type) => views.of(objectsView(type))));
    for (const view of this.#configurations) watch(view, (_, key) => (key.startsWith(PREFIX) ? [key] : []));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (!this.#configurations.some((view) => view.get(key))) return done;
    const name = key.slice(PREFIX.length);
    const secretKey = keyOf(EXTENSION_NAMESPACE, tlsSecretNameOf(name));
    await updateIfPresent(client, 'secrets', secretKey, (object) => this.#renew(object, name));
    const secret = (await client.read('secrets', secretKey))?.object;
    if (!secret?.metadata.annotations?.[RENEWING]) return again(RECHECK_MS);
    const tls: TlsData = secret['data'];
    // The pods are replaced only once their new CA is trusted.
    for (const type of TYPES) await updateIfPresent(client, type, key, (object) => withCa(object, name, tls));
    const deployment = keyOf(EXTENSION_NAMESPACE, name);
    await updateIfPresent(client, 'deployments.apps', deployment, (object) => withCertificate(object, tls));
    await updateIfPresent(client, 'secrets', secretKey, withoutMark);
    return again(RECHECK_MS);
  }

  #renew(secret: KubeObject, name: string): KubeObject | undefined {
    const old: TlsData = secret['data'];
    if (!isRenewalDue(old, this.#clock.now())) return undefined;
    const request = { dnsNames: [`${name}.${EXTENSION_NAMESPACE}.svc`], previousPem: atob(old['tls.crt']) };
    const data = { ...old, ...issueWebhookCertificate(request, { clock: this.#clock, random: this.random }) };
    const annotations = { ...secret.metadata.annotations, [RENEWING]: 'true' };
    return { ...secret, metadata: { ...secret.metadata, annotations }, data };
  }
}

async function updateIfPresent(
  client: ResourceClient,
  type: string,
  key: ObjectKey,
  change: (object: KubeObject) => KubeObject | undefined,
): Promise<void> {
  const uid = (await client.read(type, key))?.object.metadata.uid;
  if (uid) await client.update(type, key, uid, change);
}

/** The previous CA stays, because old pods serve until the rollout ends. Webhooks of other servers do not change. */
function withCa(configuration: KubeObject, name: string, tls: TlsData): KubeObject {
  const old: readonly IValidatingWebhook[] = configuration['webhooks'] ?? [];
  const webhooks = old.map((webhook) => {
    const { service, caBundle = '' } = webhook.clientConfig;
    const [trusted, ca] = [atob(caBundle), atob(tls['ca.crt'])];
    if (service?.namespace !== EXTENSION_NAMESPACE || service.name !== name || trusted.includes(ca)) return webhook;
    return { ...webhook, clientConfig: { service, caBundle: btoa(`${trusted}\n${ca}`) } };
  });
  return { ...configuration, webhooks };
}

function withCertificate(deployment: KubeObject, tls: TlsData): KubeObject {
  const { template, ...spec }: IDeploymentSpec = deployment['spec'];
  const annotations = { ...template.metadata?.annotations, ...certificateAnnotationOf(tls) };
  return {
    ...deployment,
    spec: { ...spec, template: { ...template, metadata: { ...template.metadata, annotations } } },
  };
}

function withoutMark(secret: KubeObject): KubeObject {
  const { [RENEWING]: _, ...annotations } = secret.metadata.annotations ?? {};
  return { ...secret, metadata: { ...secret.metadata, annotations } };
}
