/**
 * An idle node in a site, with five pods, their Services and a ConfigMap, uses at most 50 MB a month on the wire. The
 * measurement takes an hour, or TROUPE_IDLE_SECONDS. It also prints the memory of the node's processes.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { mallocSettings } from '../../../../../fleet/supervisor/machine-unit.js';
import type { SiteReport } from '../../../../../schemas/sites/site-report.js';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { mustRunOn } from '../../../../harness/lab/machine-commands.js';
import { create, runClient } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { describeMemory } from '../machine-memory.js';

export const SECONDS = Number(process.env['TROUPE_IDLE_SECONDS'] ?? 3_600);
const MONTH_SECONDS = 30 * 24 * 3_600;
export const MONTH_MB_MAX = 50;
export const LINK = { kilobitsPerSecond: 64, roundTripMs: 600, loss: 0.02 };
export const NAMES = ['a', 'b', 'c', 'd', 'e'];
const USERS: Readonly<Record<string, string>> = { 'tcp/14222': 'agent', 'tcp/16443': 'supervisor' };

export const perMonthMb = (bytes: number): number => (bytes * MONTH_SECONDS) / SECONDS / 1e6;

const application = (name: string, image: string) => [
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: {
      nodeName: 'm2',
      volumes: [{ name: 'page', configMap: { name: 'page' } }],
      containers: [
        {
          name: 'app',
          image,
          command: ['httpd', '-f', '-p', '8080', '-h', '/page'],
          volumeMounts: [{ name: 'page', mountPath: '/page' }],
          readinessProbe: { httpGet: { port: 8_080 }, timeoutSeconds: 5 },
        },
      ],
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 8_080 }] },
  },
];

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    assert.ok(SECONDS >= 60, 'TROUPE_IDLE_SECONDS must be at least 60');
    const readiness = async (what: string) => {
      const { items }: { items: { status: { conditions?: { type: string; status: string }[] } }[] } = JSON.parse(
        await runClient(hub, 'get', what, '-o', 'json'),
      );
      return items.map(({ status }) => status.conditions?.find(({ type }) => type === 'Ready'));
    };
    const sites = (...words: readonly string[]) =>
      mustRunOn(hub, 'sites', '--kubeconfig', '/etc/troupe/admin.kubeconfig', ...words);
    const report = async () => (JSON.parse(await sites('-o', 'json')).sites[0] as SiteReport).nodes[0]!;
    // Set first, because TCP retransmits needlessly for minutes after the round trip of an idle connection has grown.
    await uplink.set(LINK);
    Object.assign(process.env, mallocSettings); // The lab has no systemd, and its commands inherit this environment.
    await createFleet(edge, { token: ['--site', 'shop'] });
    const image = await loadTestImage(remote);
    const items = [
      { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: 'shop' }, spec: { heartbeatSeconds: 60 } },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'page' }, data: { 'index.html': 'x'.repeat(10_000) } },
      ...NAMES.flatMap((name) => application(name, image)),
    ];
    await create(hub, { apiVersion: 'v1', kind: 'List', items });
    await progress.step('the pods are Ready', () =>
      eventually(async () =>
        assert.equal((await readiness('pods')).filter((ready) => ready?.status === 'True').length, 5),
      ),
    );
    await progress.step('a heartbeat confirms all changes', async () => {
      await pause(65_000);
      await eventually(async () => {
        const { pendingPods, pendingFeeds } = await report();
        assert.deepEqual([pendingPods, pendingFeeds], [0, []]);
      });
    });
    const [podsBefore, before] = [await readiness('pods'), await report()];
    await uplink.takeTraffic();
    await progress.step(`idle for ${SECONDS} s`, () => pause(SECONDS * 1_000));
    const { upBytes, downBytes, bytesByPort } = await uplink.takeTraffic();
    const after = await report();
    const counted = ({ traffic }: typeof after) => traffic!.sentBytes + traffic!.receivedBytes;
    const monthMb = perMonthMb(upBytes + downBytes);
    for (const [port, bytes] of Object.entries(bytesByPort))
      progress.print(
        `  ${USERS[port] ?? 'other'} (${port}): ${bytes} bytes, or ${perMonthMb(bytes).toFixed(1)} MB a month`,
      );
    progress.print(`  ${upBytes} bytes up and ${downBytes} down, or ${monthMb.toFixed(1)} MB a month`);
    progress.print(`  the agent counted ${counted(after) - counted(before)} bytes\n${await sites()}`);
    progress.print(`  agent: ${describeMemory(remote[0]!, 'node')}`);
    progress.print(`  monitor: ${describeMemory(remote[0]!, 'run')}`);
    // The pods of a node that had been marked as silent would have a new transition time.
    assert.deepEqual([after.ready, await readiness('pods')], [true, podsBefore]);
    assert.ok(monthMb <= MONTH_MB_MAX, `the node would use ${monthMb.toFixed(1)} MB a month`);
  },
};
