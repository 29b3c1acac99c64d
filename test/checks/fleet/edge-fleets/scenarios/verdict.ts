/**
 * The verdict SURVIVES NODE LOSS predicts the outcome. One of two nodes breaks in each way, online and offline. If the
 * verdict was `yes`, the site's address answers every connection again within 40 s, and keeps answering while everything
 * returns. Arguments such as `verdict:engine-offline` select single ways.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeLoss } from '../../../../../schemas/sites/site.js';
import type { SiteReport } from '../../../../../schemas/sites/site-report.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { createFleet, type EdgeLab, type EdgeScenario } from '../edge-lab.js';
import { application, openShop, podsOf, podsRunOn, SITE_ADDRESS, showSite } from '../healing-shop.js';
import { attachSmallDisks, type Break, nodeBreaks } from '../node-breaks.js';
import { curlOn } from '../site-pods.js';

/** The promise of docs/edge/offline.md#survive-the-loss-of-a-machine. */
const ANSWER_SECONDS_MAX = 40;
/** Long enough to see that the address keeps answering. */
const BROKEN_MS = 50_000;
const CALL_INTERVAL_MS = 500;
/** A spare hands back after a minute, or retires after two, and an agent reconnects within one. */
const RETURN = { withinMs: 360_000, everyMs: 3_000 };
const PORTS = { ingress: 80, single: 8_001, both: 8_002 };

const balancer = (port: number) => ({ type: 'LoadBalancer', ports: [{ port, targetPort: 80 }] });
const [deployment, bothService] = application('both', balancer(PORTS.both));
const objects = [
  ...application('single', balancer(PORTS.single)),
  { ...deployment, kind: 'DaemonSet' },
  bothService!,
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'single' },
    spec: { defaultBackend: { service: { name: 'single', port: { number: PORTS.single } } } },
  },
];

/** Calls each port until `stop`, which returns the failed calls with the seconds at which they began. */
function keepCalling(client: LabMachine): { stop(): Promise<{ path: string; second: number }[]> } {
  const startedMs = performance.now();
  const failures: { path: string; second: number }[] = [];
  const calls: Promise<unknown>[] = [];
  const timer = setInterval(() => {
    const second = (performance.now() - startedMs) / 1_000;
    for (const [path, port] of Object.entries(PORTS))
      calls.push(curlOn(client, `http://${SITE_ADDRESS}:${port}/`).catch(() => failures.push({ path, second })));
  }, CALL_INTERVAL_MS).unref();
  return {
    async stop() {
      clearInterval(timer);
      await Promise.all(calls);
      return failures.sort((a, b) => a.second - b.second);
    },
  };
}

async function readVerdict(hub: LabMachine): Promise<readonly NodeLoss[]> {
  const { sites }: { sites: SiteReport[] } = JSON.parse(await showSite(hub, '-o', 'json'));
  return sites[0]!.nodeLoss ?? [];
}

/** Waits until the site is online, only its three pods run, and it would survive the loss of either node. */
const waitUntilSettled = ({ hub, remote }: EdgeLab): Promise<void> =>
  eventually(async () => {
    const running = await podsRunOn(remote.slice(0, 2));
    assert.deepEqual(
      running.map((name) => name.includes('-spare-')),
      [false, false, false],
    );
    const pods = await podsOf(hub);
    const ready = pods.filter(({ status }) =>
      status?.conditions?.some((c) => c.type === 'Ready' && c.status === 'True'),
    );
    assert.deepEqual(ready.map(({ metadata }) => metadata.name).sort(), running.sort());
    assert.deepEqual(
      (await readVerdict(hub)).map(({ reasons }) => reasons),
      [undefined, undefined],
    );
    for (const port of Object.values(PORTS)) await curlOn(remote[2]!, `http://${SITE_ADDRESS}:${port}/`);
  }, RETURN);

/** Breaks the node of the single replica. Returns what went wrong, if anything. */
async function breakNode(edge: EdgeLab, way: string): Promise<string | undefined> {
  const { hub, lab, remote, uplink, progress } = edge;
  const [kind, link] = way.split('-') as [keyof typeof nodeBreaks, string];
  const { spec } = (await podsOf(hub)).find(({ metadata }) => metadata.labels?.['app'] === 'single')!;
  const victim = remote.find(({ plan }) => plan.name === spec.nodeName)!;
  const verdict = (await readVerdict(hub)).find(({ node }) => node === spec.nodeName);
  if (!verdict?.survives) return `${way}: the verdict was no: ${verdict?.reasons?.join('; ')}`;
  await uplink.set({ isCut: link === 'offline' });
  const caller = keepCalling(remote[2]!);
  const breakMachine: Break = nodeBreaks[kind];
  const repair = breakMachine(victim, lab);
  await pause(BROKEN_MS);
  await repair();
  await uplink.set({ isCut: false });
  await waitUntilSettled(edge);
  const failures = await caller.stop();
  const late = failures.filter(({ second }) => second > ANSWER_SECONDS_MAX);
  const outageSeconds = failures.findLast((failure) => !late.includes(failure))?.second ?? 0;
  progress.print(
    `  ${way}: verdict yes, answers after ${outageSeconds.toFixed(0)} s, ${late.length} later calls failed`,
  );
  const lateText = late.map(({ path, second }) => `${path} at ${second.toFixed(1)} s`).join(', ');
  return late.length > 0 ? `${way}: ${lateText}` : undefined;
}

export const scenario: EdgeScenario = {
  remoteMachines: 3,
  hasEngine: true,
  parts: Object.keys(nodeBreaks).flatMap((kind) => [`${kind}-offline`, `${kind}-online`]),
  async run(edge) {
    const { hub, remote, progress, parts } = edge;
    const nodes = remote.slice(0, 2);
    if (parts.some((way) => way.startsWith('disk'))) await attachSmallDisks(nodes);
    await loadTestImage(nodes);
    await createFleet({ ...edge, remote: nodes }, { token: ['--site', 'shop'] });
    await openShop(hub, objects);
    await progress.step('the shop is protected', () => waitUntilSettled(edge));
    const faults: (string | undefined)[] = [];
    for (const way of parts) faults.push(await breakNode(edge, way));
    assert.deepEqual(faults.filter(Boolean), []);
  },
};
