/** Hosts of different releases must agree on where each controller runs, and on the order of admission. */
import test from 'ava';
import { Admission } from '../../../runtime/writes/admission.js';
import type { ClusterFacts } from '../../../server/wiring/cluster-actors.js';
import { ClusterControllers } from '../../../server/wiring/cluster-controllers.js';
import { startStage } from '../../harness/stage/stage.js';

test("the features' controllers run in the shards in which released hosts run them", async (t) => {
  const { container, controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  // Creating controllers uses none of the facts.
  const shards = container.resolve(ClusterControllers).shards({ caCertificatePem: 'PEM', process: {} } as ClusterFacts);
  const guestsOf = (shard: string) =>
    shards
      .find(({ name }) => name === shard)!
      .create()
      .slice(1)
      .map(({ name }) => name);
  t.deepEqual(guestsOf('pod-garbage-collector'), [
    'device-taint-eviction-controller',
    'alert-receiver-controller',
    'backup-controller',
  ]);
  t.deepEqual(guestsOf('validatingadmissionpolicy-status-controller'), [
    'log-sink-controller',
    'helm-controller',
    'federation-controller',
    'site-placement-controller',
    'member-agent-controller',
    'extension-certificate-controller',
  ]);
});

test("the features' admission plugins run at their released positions", async (t) => {
  const { container, controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const names = container.resolve(Admission)['plugins'].map(({ name }) => name);
  t.deepEqual(names.slice(0, names.indexOf('ServiceAccount')), [
    'NamespaceLifecycle',
    'FederatedNamespaces',
    'FederatedPods',
    'FederatedDeletion',
    'RolloutRetention',
    'PlacementMetadata',
    'AllocationWriters',
    'PlacementRules',
    'LimitRanger',
    'CertificateRequester',
    'HelmRollbackRequester',
    'HelmChartPermissions',
    'HelmDataProtection',
    'HelmRecordWriters',
    'BackupRules',
  ]);
});
