/** Issues certificates that become due during the run, and checks that they and a pod's token are renewed. */
import { X509Certificate } from 'node:crypto';
import { issueWebhookCertificate, type TlsData } from '../../../features/extensions/webhook-certificate.js';
import { validityOf } from '../../../gateway/access/certificate-lifetime.js';
import { Certificates } from '../../../gateway/access/certificates.js';
import { isSignedByOneOf } from '../../../gateway/access/stored-ca.js';
import type { VolumeSources } from '../../../node-agent/volumes/pod-volumes.js';
import { TokenCache } from '../../../node-agent/volumes/token-cache.js';
import {
  certificateAnnotationOf,
  EXTENSION_NAMESPACE as namespace,
  qualifiedNameOf,
  tlsSecretNameOf,
} from '../../../schemas/extension-names.js';
import { minimalObjects } from '../../harness/minimal-objects.js';
import { type AgingCluster, DAY_MS, SERVER_NAMES } from './aging-cluster.js';
import { create } from './churn.js';

const WEBHOOKS = 'validatingwebhookconfigurations.admissionregistration.k8s.io';
const RULE = 'rule';

export class Credentials {
  readonly #podTokens: TokenCache;
  #deployed!: TlsData;

  constructor(private readonly cluster: AgingCluster) {
    this.#podTokens = new TokenCache(cluster.world.nature.clock);
  }

  #portsYearsAgo(years: number) {
    const [past, random] = [this.cluster.world.life('past'), this.cluster.world.random(`past ${years}`)];
    past.clockOffsetMs = -years * 365 * DAY_MS;
    return { clock: past.clock, random };
  }

  /** Call before the cluster's first start. */
  async createCas(): Promise<void> {
    const { clock, random } = this.#portsYearsAgo(4.5);
    const certificates = new Certificates(this.cluster.store, clock, random);
    await certificates.ensure(SERVER_NAMES);
    await certificates.frontProxy();
  }

  async deployExtension(): Promise<void> {
    const { cluster } = this;
    const data = (this.#deployed = issueWebhookCertificate(
      { dnsNames: [`${RULE}.${namespace}.svc`] },
      this.#portsYearsAgo(8.5),
    ));
    const { selector, template } = minimalObjects['deployments.apps']!['spec'] as {
      selector: object;
      template: { metadata: object };
    };
    const metadata = { ...template.metadata, annotations: certificateAnnotationOf(data) };
    const [webhook] = minimalObjects[WEBHOOKS]!['webhooks'] as object[];
    const clientConfig = { service: { namespace, name: RULE }, caBundle: data['ca.crt'] };
    const spec = structuredClone({
      replicas: 0,
      revisionHistoryLimit: 0,
      selector,
      template: { ...template, metadata },
    });
    await create(cluster, 'namespaces', { name: namespace });
    await create(cluster, 'secrets', { namespace, name: tlsSecretNameOf(RULE) }, { data });
    await create(cluster, 'deployments.apps', { namespace, name: RULE }, { spec });
    await create(cluster, WEBHOOKS, { name: qualifiedNameOf(RULE) }, { webhooks: [{ ...webhook, clientConfig }] });
  }

  async check(): Promise<void> {
    const { certificates, frontProxy, caches } = this.cluster.process;
    const [{ ca, server, admin }, proxy] = [certificates(), await frontProxy.certificates()];
    const [bundle] = (await caches.of('clustertrustbundles.certificates.k8s.io')).list();
    const dataOf = async (key: string) => (await this.#read('configmaps', key))['data'];
    const aggregation = await dataOf('kube-system/extension-apiserver-authentication');
    this.#expectDaysLeft(100, { server: server.certificatePem, administrator: admin.certificatePem });
    this.#expectDaysLeft(1_800, {
      CA: ca.certificatePem,
      'front proxy': proxy.certificatePem,
      "pods' CA": (await dataOf('default/kube-root-ca.crt'))['ca.crt'],
      'trust bundle': bundle!.object['spec'].trustBundle,
      "aggregated servers' client CA": aggregation['client-ca-file'],
      "aggregated servers' front proxy CA": aggregation['requestheader-client-ca-file'],
    });
    await this.#checkWebhook();
    await this.#checkToken();
  }

  async #checkWebhook(): Promise<void> {
    const tls: TlsData = (await this.#read('secrets', `${namespace}/${tlsSecretNameOf(RULE)}`))['data'];
    this.#expectDaysLeft(350, { webhook: atob(tls['tls.crt']) });
    const trusted = atob((await this.#read(WEBHOOKS, qualifiedNameOf(RULE)))['webhooks'][0].clientConfig.caBundle);
    for (const data of [this.#deployed, tls]) {
      const served = new X509Certificate(atob(data['tls.crt']));
      const isValid = isSignedByOneOf(served, trusted) && served.checkHost(`${RULE}.${namespace}.svc`);
      this.cluster.expect("a webhook's old and new pods are trusted", isValid, served.issuer);
    }
    const { annotations } = (await this.#read('deployments.apps', `${namespace}/${RULE}`))['spec'].template.metadata;
    const [found, wanted] = [JSON.stringify(annotations), JSON.stringify(certificateAnnotationOf(tls))];
    this.cluster.expect("a new certificate replaces the webhook's pods", found === wanted, found);
  }

  async #checkToken(): Promise<void> {
    const { tokens } = this.cluster.process;
    const { name, uid } = (await this.#read('serviceaccounts', 'default/default')).metadata;
    const token: VolumeSources['token'] = async (_, expirationSeconds) =>
      tokens.issue({ namespace: 'default', serviceAccount: { name, uid }, expirationSeconds });
    const mounted = await this.#podTokens.token('pod/token', '', 3_600, { token } as VolumeSources);
    this.cluster.expect('tokens are renewed in time', await tokens.verify(mounted), "a pod's token is invalid");
  }

  #expectDaysLeft(daysMin: number, pems: Readonly<Record<string, string>>): void {
    for (const [name, pem] of Object.entries(pems)) {
      const days = Math.floor((validityOf(pem).notAfterMs - this.cluster.world.nowMs) / DAY_MS);
      this.cluster.expect('certificates are renewed in time', days >= daysMin, `${name} has ${days} days left`);
    }
  }

  async #read(type: string, key: string) {
    return (await this.cluster.process.caches.of(type)).get(key)!.object;
  }
}
