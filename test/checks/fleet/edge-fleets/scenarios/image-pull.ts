/**
 * A DaemonSet's old pod answers while its node pulls the new image from a private registry across a slow link, and
 * keeps running if the new image does not exist.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { apply, runClient } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeLab, type EdgeScenario } from '../edge-lab.js';
import { curlOn } from '../site-pods.js';

const SLOW = { kilobitsPerSecond: 256, roundTripMs: 200, loss: 0.02 };
const [PORT, LOGIN] = [5000, 'shop:sesame'];
/** Docker accepts plain HTTP only on loopback, so a relay on the node forwards this address across the uplink. */
const REGISTRY = `127.0.0.1:${PORT}`;
const RELAY = `
  const net = require('node:net');
  net.createServer((near) => require('node:stream').pipeline(near, net.connect(${PORT}, process.argv[1]), near, () => {}))
    .listen(${PORT}, '127.0.0.1', () => console.log('listening'));`;
const SERVE = '/busybox mkdir /www; echo $0 > /www/index.html; exec /busybox httpd -f -p 127.0.0.1:8080 -h /www';
const PULL_MS_MAX = 300_000;

/** Each version has its own pull secret, which the old pod does not reference. */
function shop(version: string, image: string) {
  const auths = { [REGISTRY]: { auth: btoa(LOGIN) } };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: version },
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': JSON.stringify({ auths }) },
  };
  const labels = { app: 'shop' };
  const spec = {
    nodeSelector: { 'troupe.dev/site': 'shop' },
    hostNetwork: true,
    terminationGracePeriodSeconds: 1,
    imagePullSecrets: [{ name: version }],
    containers: [{ name: 'app', image: `${REGISTRY}/${image}:1`, command: ['/busybox', 'sh', '-c', SERVE, version] }],
  };
  const set = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
  const items = [secret, { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'shop' }, spec: set }];
  return { apiVersion: 'v1', kind: 'List', items };
}

const runNodeOn = ({ pid }: LabMachine, ...words: readonly string[]) =>
  spawn('nsenter', [`--net=/proc/${pid}/ns/net`, process.execPath, ...words], { stdio: ['ignore', 'pipe', 'inherit'] });

async function update({ hub, remote, uplink, progress }: EdgeLab): Promise<void> {
  const answer = () => curlOn(remote[0]!, 'http://127.0.0.1:8080/').catch(() => 'nothing');
  await apply(hub, shop('first', 'shop-0'));
  await eventually(async () => assert.equal(await answer(), 'first'));
  await runClient(hub, 'wait', '--for=condition=Ready', 'pod', '-l', 'app=shop', '--timeout=120s');
  await uplink.set(SLOW);

  await progress.step('the old pod keeps running if the new image does not exist', async () => {
    await apply(hub, shop('typo', 'absent'));
    await eventually(async () => assert.match(await runClient(hub, 'get', 'events'), /Failed to pull image.*absent/));
    assert.equal(await answer(), 'first');
    await eventually(async () => assert.match(await runClient(hub, 'get', 'pods', '-o', 'json'), /PullFailed/));
  });

  await progress.step('the old pod answers until the new image has arrived', async () => {
    await uplink.takeTraffic();
    await apply(hub, shop('second', 'shop-0.125'));
    const startMs = performance.now();
    const waitWhile = async (expected: string) => {
      for (; (await answer()) === expected; await pause(200))
        assert.ok(performance.now() - startMs < PULL_MS_MAX, `the node still answers with ${expected}`);
      const { bytesByPort } = await uplink.takeTraffic();
      return { seconds: Math.round((performance.now() - startMs) / 1_000), bytes: bytesByPort[`tcp/${PORT}`] ?? 0 };
    };
    const [old, gap] = [await waitWhile('first'), await waitWhile('nothing')];
    progress.print(`  the old pod answered for ${old.seconds} s and ${old.bytes} bytes of the pull`);
    progress.print(`  the new pod answered ${gap.seconds - old.seconds} s and ${gap.bytes} bytes later`);
    assert.equal(await answer(), 'second');
    assert.ok(gap.bytes < old.bytes / 100, 'the image was pulled after the old pod had stopped');
  });
}

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run(edge) {
    const { hub, remote } = edge;
    await createFleet(edge, { init: ['--max-concurrent-image-pulls', '1'], token: ['--site', 'shop'] });
    const program = fileURLToPath(new URL('../../../../harness/servers/image-registry.js', import.meta.url));
    const { address } = hub.plan;
    const servers = [runNodeOn(hub, program, `${address}:${PORT}`, LOGIN), runNodeOn(remote[0]!, '-e', RELAY, address)];
    try {
      await Promise.all(servers.map(({ stdout }) => once(stdout, 'data')));
      await update(edge);
    } finally {
      for (const server of servers) server.kill();
    }
  },
};
