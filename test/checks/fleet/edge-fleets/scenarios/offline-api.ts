/**
 * kubectl and curl in unchanged pods use the API from a site that allows only port 443. After a silent cut and a power
 * failure, they get what their service account has read before, and 503 for everything else.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { findKubectl } from '../../../../harness/programs/kubectl.js';
import { mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { apply, simulated } from '../../../../harness/lab/scenario.js';
import { type EdgeScenario } from '../edge-lab.js';
import { runInPod } from '../site-pods.js';

const SLOW = { allowedPorts: [443], kilobitsPerSecond: 256, roundTripMs: 600, loss: 0.02 };
/** With a stream's usual keep-alives, an open watch costs more than this in a minute. */
const IDLE_BYTES_MAX = 6_000;
const ACCESS = '/var/run/secrets/kubernetes.io/serviceaccount';
const CONFIG_MAPS = 'https://kubernetes.default.svc/api/v1/namespaces/default/configmaps';
const PRICE = 'get configmap prices -o jsonpath={.data.tea}';

const prices = (tea: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'prices' }, data: { tea } });

/** The test image has no API clients, so the pods mount those of the machine. */
function manifests(image: string): object {
  const paths = { '/kubectl': '/var/lib/kubectl', '/usr': '/usr', '/lib': '/lib', '/lib64': '/lib64' };
  const mounts = Object.entries(paths).filter(([mountPath]) => mountPath !== '/lib64' || existsSync(mountPath));
  const volumes = mounts.map(([, path], i) => ({ name: `host-${i}`, hostPath: { path } }));
  const volumeMounts = mounts.map(([mountPath], i) => ({ name: `host-${i}`, mountPath, readOnly: true }));
  const containers = [{ name: 'app', image, command: ['sleep', '9999'], volumeMounts }];
  const object = (apiVersion: string, kind: string, name: string, fields: object = {}) => {
    return { apiVersion, kind, metadata: { name, labels: { app: name } }, ...fields };
  };
  const pod = (name: string, serviceAccountName: string, hostNetwork = false) => {
    const spec = { nodeName: 'm2', serviceAccountName, containers, volumes, hostNetwork };
    return object('v1', 'Pod', name, { spec: { ...spec, dnsPolicy: 'ClusterFirstWithHostNet' } });
  };
  const rules = [{ apiGroups: [''], resources: ['configmaps', 'pods', 'pods/exec'], verbs: ['*'] }];
  const binding = { roleRef: { kind: 'Role', name: 'till' }, subjects: [{ kind: 'ServiceAccount', name: 'till' }] };
  const denyEgress = { podSelector: { matchLabels: { app: 'isolated' } }, policyTypes: ['Egress'] };
  const items = [
    prices('3'),
    ...['till', 'stranger'].map((name) => object('v1', 'ServiceAccount', name)),
    object('rbac.authorization.k8s.io/v1', 'Role', 'till', { rules }),
    object('rbac.authorization.k8s.io/v1', 'RoleBinding', 'till', binding),
    object('networking.k8s.io/v1', 'NetworkPolicy', 'isolated', { spec: denyEgress }),
    pod('till', 'till'),
    pod('stranger', 'stranger'),
    pod('isolated', 'till'),
    pod('daemon', 'till', true),
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run({ hub, remote, uplink, progress }) {
    const node = remote[0]!;
    const found = findKubectl();
    if (found.binary === undefined) throw new Error(found.why);
    execFileSync('sh', ['-c', 'cp "$(command -v "$1")" "$2"', 'sh', found.binary, node.fileIn('var/lib/kubectl')]);
    const kubectl = (command: string, pod = 'till') => runInPod(node, pod, `/kubectl ${command} 2>&1`);
    /** Returns the headers and the body. */
    const curl = (pod: string, words: string) => {
      const access = `--cacert ${ACCESS}/ca.crt -H "Authorization: Bearer $(cat ${ACCESS}/token)"`;
      return runInPod(node, pod, `/usr/bin/curl -sSi --max-time 25 ${access} ${words}`);
    };
    const assertOffline = async () => {
      assert.match(await kubectl(PRICE), /^Warning: the control plane is unreachable.*\n3$/s);
      // Only the watch has seen this ConfigMap.
      assert.match(
        await curl('till', `'${CONFIG_MAPS}?resourceVersion=0&limit=500'`),
        /^HTTP\/2 200.*"name":"offers"/s,
      );
      assert.match(await curl('daemon', `${CONFIG_MAPS}/prices`), /^HTTP\/2 200.*warning: 299/s);
      assert.match(await curl('till', `-X DELETE ${CONFIG_MAPS}/prices`), /^HTTP\/2 503.*retry-after: 1/s);
      assert.match(await curl('stranger', `${CONFIG_MAPS}/prices`), /^HTTP\/2 503.*no cached response/s);
      await assert.rejects(curl('isolated', `${CONFIG_MAPS}/prices`), /reset by peer|Failed to connect/);
    };

    await mustRunOn(hub, 'init', ...simulated);
    await mustRunOn(hub, 'settings', 'set', '--machine', 'm1', '--edge-ports', '8080,8443');
    await mustRunOn(hub, 'machines', 'expose');
    await uplink.set({ allowedPorts: [443] });
    await mustRunOn(node, 'join', parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop')));
    await apply(hub, manifests(await loadTestImage(remote)));
    const waitForPods = () =>
      eventually(() =>
        Promise.all(['till', 'stranger', 'isolated', 'daemon'].map((pod) => runInPod(node, pod, 'true'))),
      );
    await waitForPods();
    await uplink.set(SLOW);

    await progress.step('pods use the API online', async () => {
      await eventually(async () => assert.equal(await kubectl(PRICE), '3'));
      assert.equal(await kubectl('exec stranger -- echo hello'), 'hello');
      assert.match(await curl('stranger', `${CONFIG_MAPS}/prices`), /^HTTP\/2 403/);
      await assert.rejects(curl('isolated', `${CONFIG_MAPS}/prices`), /reset by peer|Failed to connect/);
      await runInPod(node, 'till', '/kubectl get configmaps --watch -o name >/tmp/events 2>&1 &');
      await eventually(() => runInPod(node, 'till', 'grep prices /tmp/events'));
      await apply(hub, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'offers' } });
      await eventually(() => runInPod(node, 'till', 'grep offers /tmp/events'));
    });
    await progress.step('an idle watch costs little', async () => {
      await pause(10_000);
      await uplink.takeTraffic();
      await pause(60_000);
      const { upBytes, downBytes } = await uplink.takeTraffic();
      progress.print(`  ${upBytes + downBytes} bytes in a minute, with the node's heartbeat`);
      assert.ok(upBytes + downBytes < IDLE_BYTES_MAX);
    });
    await uplink.set({ ...SLOW, isCut: true });
    await progress.step('the first read after a silent cut', () =>
      eventually(async () => assert.match(await curl('till', `${CONFIG_MAPS}/prices`), /^HTTP\/2 200/)),
    );
    await progress.step('pods use the cache', assertOffline);
    await apply(hub, prices('4'));
    await reboot(remote);
    await progress.step('pods use the cache after a power failure', async () => {
      await waitForPods();
      await eventually(assertOffline);
    });
    await progress.step('the link returns', async () => {
      await uplink.set(SLOW);
      await eventually(async () => assert.equal(await kubectl(PRICE), '4'));
      assert.equal(await kubectl('create configmap receipts'), 'configmap/receipts created');
    });
  },
};
