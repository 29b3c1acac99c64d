/** A small HTTP server behind a Service, and the checks that scenarios make with it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { eventually } from '../../../harness/deadlines.js';
import { create, runClient } from '../../../harness/lab/scenario.js';

const SERVE = 'mkdir /www; hostname > /www/index.html; exec httpd -f -p 80 -h /www';

/** The spec of a pod that answers with its own name. */
export const webPodSpec = (nodeName: string) => ({
  nodeName,
  terminationGracePeriodSeconds: 0,
  containers: [{ name: 'web', image: TEST_IMAGE, imagePullPolicy: 'Never', command: ['sh', '-c', SERVE] }],
});

export const createWebService = (hub: LabMachine, name: string): Promise<void> =>
  create(hub, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  });

/** Adds a label to a Node or Service. */
export async function addLabel(hub: LabMachine, kind: string, name: string, labels: object): Promise<void> {
  writeFileSync(
    hub.fileIn('var/lib/label.json'),
    JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, labels } }),
  );
  await runClient(hub, 'apply', '-f', '/var/lib/label.json');
}

/** Runs a pod of the Service, named `SERVICE-NODE`, and waits until it is ready. */
export async function runWebPod(hub: LabMachine, service: string, node: string): Promise<string> {
  const name = `${service}-${node}`;
  await create(hub, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: service } },
    spec: webPodSpec(node),
  });
  await runClient(hub, 'wait', '--for=condition=Ready', `pod/${name}`, '--timeout=120s');
  return name;
}

/** Waits until twelve requests in a row from the pod to the Service are answered by the expected pod. */
export const assertAnswers = (hub: LabMachine, from: string, service: string, expected: string): Promise<void> =>
  eventually(async () => {
    const script = `for i in 1 2 3 4 5 6 7 8 9 10 11 12; do timeout 5 wget -qO- http://${service} || exit; done`;
    assert.equal(await runClient(hub, 'exec', from, '--', 'sh', '-c', script), `${expected}\n`.repeat(12));
  });

/** Checks that the Service's name does not resolve in the pod. */
export async function assertUnknown(hub: LabMachine, from: string, service: string): Promise<void> {
  const script = `timeout 5 wget -qO- http://${service}.default.svc.cluster.local. 2>&1 || true`;
  assert.match(await runClient(hub, 'exec', from, '--', 'sh', '-c', script), /bad address/);
}
