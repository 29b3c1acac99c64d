/** What must work whichever plug-in connects the pods: Services, DNS, the API, Ingress, host ports and policies. */
import assert from 'node:assert/strict';
import type { Progress } from '../../../../server/process/progress.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { until } from '../../../harness/deadlines.js';

export const DEADLINE_MS = 120_000;
const [HOST_PORT, NODE_PORT] = [8090, 30_080];

/** It answers with its name, and at /cgi-bin/peer with the client's address. */
const SERVE = `mkdir -p /www/cgi-bin; hostname > /www/index.html
printf '#!/bin/sh\\necho\\necho $REMOTE_ADDR\\n' > /www/cgi-bin/peer; chmod +x /www/cgi-bin/peer
exec httpd -f -p 0.0.0.0:8080 -h /www`;

export const podOn = (name: string, nodeName: string | undefined, container: object = {}, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: {
    nodeName,
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'main', image: TEST_IMAGE, command: ['sh', '-c', SERVE], ...container }],
    ...more,
  },
});

export const serviceOf = (name: string, nodePort?: number) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: {
    selector: { app: name },
    ports: [{ port: 80, targetPort: 8080, nodePort }],
    ...(nodePort && { type: 'NodePort' }),
  },
});

const ingress = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'far' },
  spec: { defaultBackend: { service: { name: 'far', port: { number: 80 } } } },
};

export const onlyFrom = (app: string) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name: 'only' },
  spec: { podSelector: {}, ingress: [{ from: [{ podSelector: { matchLabels: { app } } }] }] },
});

export interface TrafficSetting {
  readonly kubectl: KubectlSession;
  /** The two may be the same. */
  readonly nodes: readonly [string, string];
  /** Runs a shell script on the first node's machine, or on a machine that reaches it. */
  readonly outside: (script: string) => Promise<string>;
}

const fetchScript = (urls: readonly string[]) =>
  urls.map((url) => `busybox timeout 3 busybox wget -Y off -qO- http://${url} 2> /dev/null || echo nobody`).join('; ');

/** Waits until each URL gives this answer, or `nobody`. */
export async function expectAnswers(
  run: (script: string) => Promise<string>,
  wanted: Record<string, string>,
): Promise<void> {
  const expected = `${Object.values(wanted).join('\n')}\n`;
  await until(
    () => run(fetchScript(Object.keys(wanted))),
    (answers) => answers === expected,
    DEADLINE_MS,
  );
}

/** The pods `client` and `near` run on the first node, and `far` on the second. They are left running. */
export async function runTrafficJob({ kubectl: k, nodes, outside }: TrafficSetting, progress: Progress): Promise<void> {
  const inPod = (pod: string) => (script: string) => k.ok(['exec', pod, '--', 'sh', '-c', script]);
  const hostPort = { ports: [{ containerPort: 8080, hostPort: HOST_PORT }] };
  await progress.step('Pods start', async () => {
    await k.apply(podOn('client', nodes[0]), podOn('near', nodes[0], hostPort), podOn('far', nodes[1]));
    await k.apply(serviceOf('client'), serviceOf('near'), serviceOf('far', NODE_PORT), ingress);
    await k.ok('wait --for=condition=Ready pod/client pod/near pod/far --timeout=180s');
  });
  const addresses = await k.ok(['get', 'pods', 'client', 'near', 'far', '-o', 'jsonpath={..podIP} {..hostIP}']);
  const [client, near, far, host] = addresses.split(' ') as [string, string, string, string];
  await progress.step('Pods reach each other and Services by name, with their own addresses', () =>
    expectAnswers(inPod('client'), {
      [`${near}:8080`]: 'near',
      [`${far}:8080/cgi-bin/peer`]: client,
      'near/cgi-bin/peer': client,
      'far/cgi-bin/peer': client,
      'client.default': 'client',
      [`${host}:${HOST_PORT}`]: 'near',
    }),
  );
  await progress.step('A pod reaches the API', () => inPod('far')('nc -w 10 kubernetes 443 < /dev/null'));
  await progress.step('A host port, a NodePort and an Ingress answer', () =>
    expectAnswers(outside, { [`${host}:${HOST_PORT}`]: 'near', [`${host}:${NODE_PORT}`]: 'far', [host]: 'far' }),
  );
  await progress.step('A NetworkPolicy is enforced', async () => {
    const { stderr } = await k.run('create -f -', { input: JSON.stringify(onlyFrom('far')) });
    assert.equal(stderr, '');
    await expectAnswers(inPod('client'), { [`${near}:8080`]: 'nobody', near: 'nobody', far: 'nobody' });
    await expectAnswers(inPod('far'), { near: 'near' });
    await k.ok('delete networkpolicy only');
    await expectAnswers(inPod('client'), { near: 'near', far: 'far' });
  });
}

/** Waits until the node's condition has this message. */
export const untilCondition = (k: KubectlSession, node: string, type: string, message: RegExp): Promise<string> =>
  until(
    () => k.ok(['get', 'node', node, '-o', `jsonpath={.status.conditions[?(@.type=="${type}")].message}`]),
    (text) => message.test(text),
    DEADLINE_MS,
  );
