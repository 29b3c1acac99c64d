/** Issues certificates that become due during the run, and checks that they are renewed. */
import { X509Certificate } from 'node:crypto';
import { issueWebhookCertificate, type TlsData } from '../../../features/extensions/webhook-certificate.js';
import { Certificates } from '../../../gateway/access/certificates.js';
import { isSignedByOneOf } from '../../../gateway/access/stored-ca.js';
import {
  certificateAnnotationOf,
  EXTENSION_NAMESPACE as namespace,
  qualifiedNameOf,
  tlsSecretNameOf,
} from '../../../schemas/extension-names.js';
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';
import { type AgingCluster, SERVER_NAMES } from './aging-cluster.js';
import { create } from './churn.js';

const WEBHOOKS = 'validatingwebhookconfigurations.admissionregistration.k8s.io';
const RULE = 'rule';

export class Credentials {
  #deployed!: TlsData;

  constructor(private readonly cluster: AgingCluster) {}

  /** Call before the cluster's first start. */
  async createCas(): Promise<void> {
    const { clock, random } = this.cluster.portsYearsAgo(4.5);
    const certificates = new Certificates(this.cluster.store, clock, random);
    await certificates.ensure(SERVER_NAMES);
    await certificates.frontProxy();
  }

  async deployExtension(): Promise<void> {
    const { cluster } = this;
    const data = (this.#deployed = issueWebhookCertificate(
      { dnsNames: [`${RULE}.${namespace}.svc`] },
      this.cluster.portsYearsAgo(8.5),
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
    this.cluster.expectDaysLeft(100, { server: server.certificatePem, administrator: admin.certificatePem });
    this.cluster.expectDaysLeft(1_800, {
      CA: ca.certificatePem,
      'front proxy': proxy.certificatePem,
      "pods' CA": (await dataOf('default/kube-root-ca.crt'))['ca.crt'],
      'trust bundle': bundle!.object['spec'].trustBundle,
      "aggregated servers' client CA": aggregation['client-ca-file'],
      "aggregated servers' front proxy CA": aggregation['requestheader-client-ca-file'],
    });
    await this.#checkWebhook();
  }

  async #checkWebhook(): Promise<void> {
    const tls: TlsData = (await this.#read('secrets', `${namespace}/${tlsSecretNameOf(RULE)}`))['data'];
    this.cluster.expectDaysLeft(350, { webhook: atob(tls['tls.crt']) });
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

  async #read(type: string, key: string) {
    return (await this.cluster.process.caches.of(type)).get(key)!.object;
  }
}
