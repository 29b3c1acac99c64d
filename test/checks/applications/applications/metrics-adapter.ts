/**
 * Runs Kubernetes' sample metrics adapter as a pod that serves metrics to autoscalers. It is built on the same library
 * as the Prometheus and KEDA adapters.
 */
import { readFileSync } from 'node:fs';
import Docker from 'dockerode';
import { onPath } from '../../../../server/dependencies/inspect-dependency.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { manifest, patiently } from './manifests.js';

const SOURCE = 'sigs.k8s.io/custom-metrics-apiserver/test-adapter';
const API_SERVICES = 'apiservice/v1beta2.custom.metrics.k8s.io apiservice/v1beta1.external.metrics.k8s.io';

export const whyNoAdapter = (): string | undefined => (onPath('go') ? undefined : 'Go is not installed');

/** Each metric type in turn scales the Deployment up further. The first build takes minutes. */
export async function metricsAdapter(k: KubectlSession, { machines }: Lab): Promise<void> {
  const from = 'test/checks/applications/applications/adapter';
  const content = readFileSync(await buildGoProgram({ name: 'metrics-adapter', from, main: SOURCE }));
  const files = { '/usr/bin/adapter': { content, executable: true } };
  for (const { docker } of machines)
    await buildBusyboxImage(new Docker(docker), 'troupe/test-metrics-adapter:1', { files });
  await k.in('').ok(`apply -f ${manifest('adapter/adapter.yaml')}`);
  await patiently(k, `wait --for=condition=Available ${API_SERVICES}`);
  await k.ok(`apply -f ${manifest('adapter/workers.yaml')}`);

  // The adapter's external metric is always 42, and the target is 21 per worker.
  await growsTo(k, 2);
  await tell(k, 'services/workers/waiting', 30);
  await k.ok([
    'get',
    '--raw',
    `/apis/custom.metrics.k8s.io/v1beta2/namespaces/${k.namespace}/services/workers/waiting`,
  ]);
  await growsTo(k, 3);
  const { items } = await k.get('pods -l app=workers');
  for (const { metadata } of items) await tell(k, `pods/${metadata.name}/busy`, 200);
  await growsTo(k, 4);
}

function tell(k: KubectlSession, metric: string, value: number): Promise<string> {
  const url = `http://adapter:8080/write-metrics/namespaces/${k.namespace}/${metric}`;
  const post = ['wget', '-qO-', '--header=Content-Type: application/json', `--post-data=${value}`, url];
  return k.ok(['exec', 'deployment/workers', '--', ...post]);
}

const growsTo = (k: KubectlSession, pods: number): Promise<string> =>
  patiently(k, `wait --for=jsonpath={.status.readyReplicas}=${pods} deployment/workers`);
