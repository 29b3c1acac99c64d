/** A site of two nodes with healing, whose applications answer with their pods' names. */
import assert from 'node:assert/strict';
import Docker from 'dockerode';
import type { Pod } from '../../../../schemas/meta/object.js';
import type { SiteReport } from '../../../../schemas/sites/site-report.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn } from '../../../harness/lab/machine-commands.js';
import { create, runClient } from '../../../harness/lab/scenario.js';
import { webPodSpec } from './web-workloads.js';

export const SITE_ADDRESS = '10.250.0.150';

export function application(name: string, service: object = { ports: [{ port: 80 }] }): object[] {
  const labels = { app: name };
  const { nodeName: _, containers, ...pod } = webPodSpec('');
  const container = {
    ...containers[0],
    envFrom: [{ configMapRef: { name: 'prices' } }],
    readinessProbe: { httpGet: { port: 80 }, periodSeconds: 5, timeoutSeconds: 5 },
  };
  const spec = { ...pod, nodeSelector: { 'troupe.dev/site': 'shop' }, containers: [container] };
  const template = { metadata: { labels }, spec };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ...service } },
  ];
}

export function openShop(hub: LabMachine, objects: readonly object[]): Promise<void> {
  const items = [
    {
      apiVersion: 'troupe.dev/v1',
      kind: 'Site',
      metadata: { name: 'shop' },
      spec: { healing: { address: SITE_ADDRESS } },
    },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'prices' }, data: { TEA: '2' } },
    ...objects,
  ];
  return create(hub, { apiVersion: 'v1', kind: 'List', items });
}

export const showSite = (hub: LabMachine, ...flags: readonly string[]): Promise<string> =>
  mustRunOn(hub, 'sites', 'shop', '--kubeconfig', '/etc/troupe/admin.kubeconfig', ...flags);

export const podsOf = async (hub: LabMachine): Promise<Pod[]> =>
  JSON.parse(await runClient(hub, 'get', 'pods', '-o', 'json')).items;

/** The names of the pods whose containers have run on the machines, or with `all: false` still do. */
export async function podsRunOn(machines: readonly LabMachine[], all = false): Promise<string[]> {
  const filters = { label: ['io.kubernetes.container.name=web'] };
  const lists = await Promise.all(machines.map(({ docker }) => new Docker(docker).listContainers({ all, filters })));
  return lists.flat().map(({ Labels }) => Labels['io.kubernetes.pod.name']!);
}

/** Waits until that many pods are ready, each has one dormant spare, and nothing else exists or runs. */
export const waitUntilProtected = (hub: LabMachine, nodes: readonly LabMachine[], count: number): Promise<void> =>
  eventually(async () => {
    assert.deepEqual(
      (await podsRunOn(nodes)).map((name) => name.includes('-spare-')),
      Array(count).fill(false),
    );
    const states = (await podsOf(hub)).map(({ status }) => {
      const isReady = status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');
      return isReady ? 'Ready' : String(status?.containerStatuses?.[0]?.state?.waiting?.reason);
    });
    assert.deepEqual(states.sort(), [...Array(count).fill('Ready'), ...Array(count).fill('Standby')]);
    const { nodeLoss }: SiteReport = JSON.parse(await showSite(hub, '-o', 'json')).sites[0];
    assert.deepEqual(
      nodeLoss,
      nodes.map(({ plan }) => ({ node: plan.name, survives: true })),
    );
  });
