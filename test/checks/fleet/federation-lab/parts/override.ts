/** Overrides give members their own settings, environment and number of replicas, and removing them restores the original. */
import assert from 'node:assert/strict';
import type { Part } from '../federation.js';
import { MEMBERS, Shop } from '../shop.js';

const override = (region: string, kind: string, patch: object) => ({
  clusters: { matchLabels: { region } },
  target: { kind },
  patch,
});

const withContainer = (fields: object) => ({
  spec: { template: { spec: { containers: [{ name: 'web', ...fields }] } } },
});

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const [eu, us, asia] = federation.members;
    const overrides = [
      override('eu', 'ConfigMap', { data: { CURRENCY: 'EUR' } }),
      override('asia', 'Deployment', withContainer({ env: [{ name: 'CURRENCY', value: 'JPY' }] })),
      override('asia', 'Deployment', { spec: { replicas: 2 } }),
    ];
    const shop = await Shop.deploy(federation, 'override', { overrides }, 1);
    assert.deepEqual(await shop.countContainers(), { eu: 1, us: 1, asia: 2 });
    await Promise.all([shop.serves(eu!, 'v1 EUR', 1), shop.serves(us!, 'v1 USD', 1), shop.serves(asia!, 'v1 JPY', 2)]);
    assert.match(await shop.explain('configmap/settings', '--cluster', 'eu'), /CURRENCY: EUR/);
    assert.equal((await shop.kubectl.get('configmap/settings')).data.CURRENCY, 'USD');

    const patchTo = (list: readonly object[]) => {
      const patch = JSON.stringify({ spec: { overrides: list } });
      return ['patch', 'placement/default', '--type', 'merge', '-p', patch];
    };
    const misspelled = override('us', 'Deployment', withContainer({ imagee: 'shop:2' }));
    assert.match(await shop.kubectl.fails(patchTo([misspelled])), /spec\.overrides\[0\]\.patch.*imagee/);

    await shop.kubectl.ok(patchTo(overrides.slice(0, 1)));
    await shop.serves(asia!, 'v1 USD', 1);
    await shop.remove();
  },
};
