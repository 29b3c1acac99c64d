/** The sweeps of the RabbitMQ cluster operator 1.7.0, which has the published bugs #782 and #758. */
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { goModuleSource } from '../../../harness/programs/go-modules.js';
import { caseOnKubernetes } from './kubernetes/cluster-program.js';
import type { Sweep } from './sweeps.js';
import { writeJson } from './write-json.js';

const MODULE = 'github.com/rabbitmq/cluster-operator@v1.7.0';
/** #782: the operator deletes the StatefulSet before it resizes the claims, and forgets them if it is interrupted. */
const SMALL_CLAIM = /PersistentVolumeClaim .*requests.storage is "10Gi" instead of "15Gi"/;
/** #758: the operator refuses to scale down only if it has seen the larger size. */
const OTHER_REPLICAS = /in miss:2: StatefulSet .*replicas is "2" instead of "3"/;
/**
 * It reads Endpoints from its cache, but no event of theirs makes it reconcile, so this condition can stay wrong. That
 * has not appeared on Kubernetes, where a retry for the starting pod can correct it.
 */
const STALE_CONDITION = /in lag:\d:endpoints: RabbitmqCluster .*ClusterAvailable/;
/**
 * When the operator refuses to scale down, it only logs the error of its status update, and does not try again. Another
 * reconciliation often hides that, also on Kubernetes.
 */
const LOST_REFUSAL = /in fail:3:update:rabbitmqclusters.*ReconcileSuccess.*instead of "False"/;
/** It does the same with its last status update, so the condition of an earlier conflict can stay. */
const LOST_SUCCESS = /in fail:1:update:rabbitmqclusters.*ReconcileSuccess.*"FailedCLICommand" instead of "Success"/s;
const RESIZING = 'kill:2:delete:statefulsets/default/shop-server:1';

function applyBroker(replicas: number, storage: string): object {
  const spec = { replicas, persistence: { storage, storageClassName: 'expandable' } };
  const broker = { apiVersion: 'rabbitmq.com/v1beta1', kind: 'RabbitmqCluster', metadata: { name: 'shop' }, spec };
  return { apply: writeJson(`broker-${replicas}-${storage}.json`, broker) };
}

async function prepare(
  provisioning: object,
  ending: readonly object[],
): Promise<[resize: string, scale: string, command: string[]]> {
  const type = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass' };
  const expandable = { ...type, metadata: { name: 'expandable' }, allowVolumeExpansion: true, ...provisioning };
  const setup = [path.join(await goModuleSource(MODULE), 'config/crd'), writeJson('class.json', expandable)];
  const env = { OPERATOR_NAMESPACE: 'kube-system', KUBE_CONFIG: '$KUBECONFIG' };
  const resize = [applyBroker(1, '10Gi'), applyBroker(1, '15Gi'), ...ending];
  const scale = [1, 3, 2].map((replicas) => applyBroker(replicas, '10Gi'));
  return [
    writeJson('resize.json', { setup, env, steps: resize }),
    writeJson('scale.json', { setup, env, steps: scale }),
    [await buildGoProgram({ module: MODULE }), '--metrics-addr=0'],
  ];
}

export async function sweepsOnTroupe(): Promise<Sweep[]> {
  const provisioning = { provisioner: 'troupe.dev/folder', volumeBindingMode: 'WaitForFirstConsumer' };
  const [resize, scale, command] = await prepare(provisioning, [{ delete: 'rabbitmqcluster/shop' }]);
  return [
    {
      title: 'RabbitMQ resizes',
      flags: ['--scenario', resize],
      command,
      expected: [SMALL_CLAIM],
      allowed: [STALE_CONDITION, LOST_SUCCESS],
    },
    {
      title: 'RabbitMQ scales',
      flags: ['--scenario', scale],
      command,
      expected: [OTHER_REPLICAS],
      allowed: [STALE_CONDITION, LOST_REFUSAL, LOST_SUCCESS],
    },
  ];
}

export async function sweepsOnKubernetes(): Promise<Sweep[]> {
  const [resize, scale, command] = await prepare({ provisioner: 'example.com' }, []);
  const confirming = async (scenario: string, id: string, finding: RegExp): Promise<Sweep> => ({
    title: `RabbitMQ's ${id} on Kubernetes`,
    flags: ['--scenario', scenario, ...(await caseOnKubernetes(id))],
    command,
    expected: [finding],
  });
  return [await confirming(resize, RESIZING, SMALL_CLAIM), await confirming(scale, 'miss:2', OTHER_REPLICAS)];
}
