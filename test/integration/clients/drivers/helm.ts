/**
 * Tests Helm from installing a chart to uninstalling it. Skipped without Helm: `go install
 * helm.sh/helm/v4/cmd/helm@latest`.
 */
import path from 'node:path';
import test from 'ava';
import { findHelms, runHelm } from '../../../harness/programs/helm.js';
import { onCluster } from '../../../harness/cluster/on-cluster.js';
import { root } from '../../../harness/source-rules.js';

const chart = path.join(root, 'test/integration/clients/drivers/chart');
const helms = findHelms();
const check = helms.length > 0 ? await onCluster() : undefined;

for (const found of helms)
  check!(
    `${found.title} installs, upgrades, rolls back and uninstalls a chart, and waits for its pods`,
    async (t, { k }) => {
      const helm = (...args: string[]) => runHelm(found, k, args);
      const state = async () => {
        const { spec, status } = await k.get('deployment shop');
        return [(await k.get('configmap shop-settings')).data.note, spec.replicas, status.availableReplicas];
      };
      await helm('install', 'shop', chart, '--wait', '--timeout=30s');
      t.deepEqual(await state(), ['first', 1, 1]);
      await helm('upgrade', 'shop', chart, '--set=note=second,replicas=2', '--wait', '--timeout=30s');
      t.deepEqual(await state(), ['second', 2, 2]);
      await helm('rollback', 'shop', '1', '--wait', '--timeout=30s');
      t.deepEqual(await state(), ['first', 1, 1]);
      const [release] = JSON.parse(await helm('list', '-o=json'));
      t.like(release, { name: 'shop', revision: '3', status: 'deployed', chart: 'bakery-0.1.0' });
      await helm('uninstall', 'shop', '--wait', '--timeout=30s');
      t.deepEqual((await k.get('deployments,poddisruptionbudgets,secrets,pods')).items, []);
    },
  );
if (!check) test.skip('Helm (skipped: no helm is on the PATH)', () => undefined);
