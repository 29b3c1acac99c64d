/** Several children, a volume, a name from the spec, conditions, a constrained schema, and some real I/O. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { ConfigMap, Deployment, operator, PersistentVolumeClaim, resource, Secret, Service, s } from 'troupe/sdk';

const WebApp = resource('example.test/v1', 'WebApp', {
  spec: s.object({
    image: s.string({ pattern: '^[a-z0-9./-]+:[\\w.-]+$' }),
    costCenter: s.string({ pattern: '^(EU|US)-[A-Z]{2,3}-\\d{4}$' }),
    tier: s.enum(['free', 'paid'], { default: 'free' }),
    replicas: s.integer({ minimum: 0, maximum: 2 }),
    sampleRate: s.number({ minimum: 0.1, maximum: 0.9 }),
    secretName: s.string(),
  }),
  status: s.object({
    conditions: s.array(
      s.object({ type: s.string(), status: s.string(), lastTransitionTime: s.string({ format: 'date-time' }) }),
    ),
  }),
});

createServer((_, response) => response.end('up 1\n')).listen(0, '127.0.0.1');

async function hashOf(value: unknown): Promise<string> {
  return Buffer.from(await crypto.subtle.digest('SHA-256', Buffer.from(JSON.stringify(value)))).toString('hex');
}

export default operator(WebApp, {
  name: 'web-apps',
  owns: [Secret, ConfigMap, PersistentVolumeClaim, Deployment, Service],
  async reconcile({ metadata: { name }, spec, status }, { children }) {
    const password = children(Secret).get(spec.secretName)?.data?.['password'] ?? randomBytes(12).toString('base64');
    const data = { tier: spec.tier, costCenter: spec.costCenter };
    const labels = { app: name };
    const template = {
      metadata: { labels, annotations: { settings: await hashOf(data) } },
      spec: {
        containers: [{ name: 'web', image: spec.image }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
      },
    };
    const ready = (children(Deployment).get(name)?.status?.readyReplicas ?? 0) === spec.replicas ? 'True' : 'False';
    const unchanged = status?.conditions?.find((condition) => condition.status === ready);
    return {
      children: [
        Secret.of(spec.secretName, { data: { password } }),
        ConfigMap.of(name, { data }),
        PersistentVolumeClaim.of(name, {
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
        }),
        Deployment.of(name, { spec: { replicas: spec.replicas, selector: { matchLabels: labels }, template } }),
        Service.of(name, { spec: { selector: labels, ports: [{ port: 80 }] } }),
      ],
      status: {
        conditions: [unchanged ?? { type: 'Ready', status: ready, lastTransitionTime: new Date().toISOString() }],
      },
    };
  },
  test: {
    check({ list }) {
      for (const { metadata, status } of list(WebApp))
        if (status?.observedGeneration === metadata.generation) assert.equal(status?.conditions?.[0]?.status, 'True');
    },
  },
});
