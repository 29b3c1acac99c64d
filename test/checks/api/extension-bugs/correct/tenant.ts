/** A cluster-scoped kind with a Namespace as its child, an account that needs many polls, and a retention period. */
import assert from 'node:assert/strict';
import { Namespace, operator, ResourceQuota, resource, s } from 'troupe/sdk';

const Tenant = resource('example.test/v1', 'Tenant', {
  namespaced: false,
  spec: s.object({ pods: s.integer({ minimum: 1, maximum: 100 }) }),
  status: s.object({ active: s.boolean() }),
});

const POLLS = 8;

class FakeBilling {
  readonly polls = new Map<string, number>();

  /** Returns whether the account is ready. */
  async open(id: string): Promise<boolean> {
    this.polls.set(id, (this.polls.get(id) ?? 0) + 1);
    return this.polls.get(id)! >= POLLS;
  }

  async close(id: string): Promise<void> {
    this.polls.delete(id);
  }
}

export default operator(Tenant, {
  name: 'tenants',
  owns: [Namespace, ResourceQuota],
  external: (): FakeBilling => assert.fail('a test must use the fake'),
  async reconcile({ metadata: { name, uid }, spec }, { external }) {
    const active = await external.open(uid);
    const namespace = `tenant-${name}`;
    const quota = ResourceQuota.of('pods', { metadata: { namespace }, spec: { hard: { pods: String(spec.pods) } } });
    const children = [Namespace.of(namespace, {}), quota];
    return { children, status: { active }, ...(!active && { requeueAfter: { seconds: 30 } }) };
  },
  async finalize({ metadata }, { external, timer }) {
    if (!timer('retention', { days: 7 })) return { requeueAfter: { days: 1 } };
    return external.close(metadata.uid);
  },
  test: {
    fake: () => new FakeBilling(),
    check({ list, fake }) {
      assert.deepEqual(new Set(fake.polls.keys()), new Set(list(Tenant).map(({ metadata }) => metadata.uid)));
      for (const { metadata, status } of list(Tenant)) assert.ok(status?.active, `${metadata.name} is not active`);
    },
  },
});
