/** An in-memory API that enforces admission, for tests with webhooks. */
import { ApiStage } from './api-stage.js';
import type { WebhookServer } from '../servers/webhook-server.js';

const GROUP = '/apis/admissionregistration.k8s.io/v1';
export const MAPS = '/api/v1/namespaces/default/configmaps';

export class WebhookStage {
  private constructor(readonly api: ApiStage) {}

  static async start(...asked: Parameters<typeof ApiStage.start>): Promise<WebhookStage> {
    const api = await ApiStage.start(...asked);
    await api.ok('POST', '/api/v1/namespaces/default/serviceaccounts', {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: 'default' }, // Pods cannot be created before it exists.
    });
    return new WebhookStage(api);
  }

  /** Registers one webhook of `server` per path. They match ConfigMaps unless `more` overrides that. */
  async register(kind: 'Mutating' | 'Validating', server: WebhookServer, ...webhooks: object[]): Promise<void> {
    const plural = `${kind.toLowerCase()}webhookconfigurations`;
    const name = `${kind.toLowerCase()}-${server.port}`;
    await this.api.ok('POST', `${GROUP}/${plural}`, {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: `${kind}WebhookConfiguration`,
      metadata: { name },
      webhooks: webhooks.map((more, i) => aWebhook(server, i, more)),
    });
  }

  create(name: string, data: object = {}, query = '') {
    return this.api.request('POST', `${MAPS}${query}`, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name },
      data,
    });
  }
}

function aWebhook({ port, caBundle }: WebhookServer, index: number, { path = '/', ...more }: any): object {
  return {
    name: `hook-${index}.example.com`,
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    clientConfig: { url: `https://127.0.0.1:${port}${path}`, caBundle },
    rules: [{ operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
    ...more,
  };
}
