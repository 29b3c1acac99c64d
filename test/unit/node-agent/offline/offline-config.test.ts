/** Tests an agent with a cache directory against a real node-link, over a bus that can be cut. */
import { writeFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { type Ask, type Bus, type EventHandler, NoResponderError } from '../../../../bus/bus.js';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { MemoryAgentState } from '../../../../node-agent/node/agent-state.js';
import { NodeAgent } from '../../../../node-agent/node/node-agent.js';
import type { CacheDirectory } from '../../../../node-agent/offline/cache-directory.js';
import type { VolumeSources } from '../../../../node-agent/volumes/pod-volumes.js';
import { SimulatedVolumes } from '../../../../node-agent/volumes/simulated-volumes.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import type { ConfigMap } from '../../../../schemas/meta/object.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';
import { temporaryCache } from './open-cache.js';

const metadata = (name: string) => ({ name, namespace: 'default' });
const envFrom = [{ configMapRef: { name: 'settings' } }, { configMapRef: { name: 'absent', optional: true } }];

async function startNode(t: ExecutionContext) {
  const stage = await startLinkStage({ nodes: [] });
  const { clock } = stage;
  const link = { isCut: false, dropsNotifications: false, isHostReleased: false };
  /** Each read of a ConfigMap or Secret, as `NAME full` or `NAME unchanged`. */
  const reads: string[] = [];
  const overrides: Partial<Bus> = {
    isConnected: () => !link.isCut,
    async ask(subject: string, ask: Ask) {
      if (link.isCut) throw new NoResponderError('the link is cut');
      const { knownVersion: _, ...released } = ask.message as { name?: string; knownVersion?: string };
      const answer = await stage.bus.ask(subject, link.isHostReleased ? { ...ask, message: released } : ask);
      if (ask.method.startsWith('get')) reads.push(`${released.name} ${answer === 'unchanged' ? answer : 'full'}`);
      return link.isHostReleased && ask.method === 'heartbeat' ? { ...answer!, configSerial: undefined } : answer;
    },
    subscribe: (subject: string, handler: EventHandler) =>
      stage.bus.subscribe(subject, (message, on) => {
        if (!link.isCut && !(link.dropsNotifications && 'configChanged' in (message as object))) handler(message, on);
      }),
  };
  const bus = new Proxy<Bus>(stage.bus, { get: (real, name: keyof Bus) => overrides[name] ?? real[name]?.bind(real) });
  const random = new SeededRandom(1);
  const runtime = new SimulatedRuntime({ clock, random });
  const volumes = new SimulatedVolumes();
  let sources: VolumeSources | undefined;
  const prepare = volumes.prepare.bind(volumes) as (...all: unknown[]) => Promise<ReadonlyMap<string, string>>;
  volumes.prepare = (...all: unknown[]) => {
    sources = all[1] as VolumeSources;
    return prepare(...all);
  };
  const [disk, feedDisk] = [temporaryCache(t, clock), temporaryCache(t, clock)];
  const parts = {
    nodeName: 'shop',
    bus,
    runtime,
    volumes,
    clock,
    random,
    logger: silentLogger,
    turn: new SystemTurn(),
  };
  const dataStore = new MemoryAgentState();
  let agent: NodeAgent;
  let configCache: CacheDirectory;
  const wait = async (ms: number) => {
    for (let i = 0; i < ms / 250; i++) await clock.advance(250);
    await configCache.flush();
  };
  const start = async () => {
    configCache = await disk.open();
    const transport = {} as never; // The pod has no probes.
    agent = new NodeAgent({ ...parts, transport, dataStore, configCache, feedCache: await feedDisk.open() });
    void agent.start();
    await wait(15_000);
  };
  const client = stage.controlPlane.clientFor('test');
  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: metadata('settings'), data: { MODE: 'first' } };
  const { uid } = (await client.create('configmaps', settings)).stored.object!.metadata;
  const login = { apiVersion: 'v1', kind: 'Secret', metadata: metadata('login'), data: { password: 'c2VzYW1l' } };
  await client.create('secrets', login);
  await start();
  const spec = {
    restartPolicy: 'OnFailure',
    automountServiceAccountToken: false,
    volumes: [{ name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } }],
    containers: [{ name: 'c', image: 'app:1', envFrom }],
    imagePullSecrets: [{ name: 'login' }],
  };
  await stage.createPod('web', 'shop', spec);
  await wait(15_000);
  const container = () => [...agent.pods][0]!.container('c')!.current;
  return {
    link,
    reads,
    disk,
    wait,
    clock,
    runtime,
    container,
    sources: () => sources!,
    waitingReason: () => [...agent.pods][0]!.waitingReason('c'),
    change: (MODE: string) =>
      client.update<ConfigMap>('configmaps', 'default/settings', uid, (one) => ({ ...one, data: { MODE } })),
    async reboot(whileOff = () => {}) {
      await agent.stop();
      await configCache.close();
      runtime.reboot();
      whileOff();
      await start();
    },
  };
}

test('a container with envFrom restarts without the control plane, also after a reboot', async (t) => {
  const node = await startNode(t);
  node.link.isCut = true;
  await node.wait(120_000);
  node.runtime.crash(node.container().id, 1);
  await node.wait(5_000);
  t.like(node.container(), { state: 'running', attempt: 1 });
  await node.reboot();
  t.like(node.container(), { state: 'running', attempt: 2 });
  t.like(await node.sources().secret('default', 'login'), { data: { password: 'c2VzYW1l' } });
});

test('after an offline reboot a pod gets its last token, even an expired one, and a new one later', async (t) => {
  const node = await startNode(t);
  const token = await node.sources().token('', 3_600);
  node.link.isCut = true;
  await node.reboot(() => node.clock.jump(3_700_000));
  t.true(token.expiresAtMs < node.clock.now());
  t.deepEqual(await node.sources().token('', 3_600), token);
  node.link.isCut = false;
  await node.wait(90_000);
  t.true((await node.sources().token('', 3_600)).expiresAtMs > node.clock.now());
});

test('an idle node reads nothing, and after a reboot it downloads only what has changed', async (t) => {
  const node = await startNode(t);
  node.reads.length = 0;
  for (let minutes = 0; minutes < 3; minutes++) {
    await node.wait(61_000);
    for (const name of ['settings', 'absent']) await node.sources().configMap('default', name);
  }
  t.deepEqual(node.reads, []);
  await node.change('second');
  await node.wait(15_000);
  t.deepEqual(node.reads.splice(0), ['settings full']);
  await node.reboot();
  t.deepEqual([...new Set(node.reads)].sort(), ['absent full', 'login unchanged', 'settings unchanged']);
});

test('a lost notification is noticed with the next heartbeat, and the change reaches the disk', async (t) => {
  const node = await startNode(t);
  node.link.dropsNotifications = true;
  await node.change('second');
  await node.wait(15_000);
  t.regex(node.disk.text(), /"MODE":"second"/);
});

test('with a host that numbers no notifications, an object is read again after a minute', async (t) => {
  const node = await startNode(t);
  Object.assign(node.link, { isHostReleased: true, dropsNotifications: true });
  await node.wait(15_000);
  await node.sources().configMap('default', 'settings');
  await node.change('second');
  await node.wait(61_000);
  t.like(await node.sources().configMap('default', 'settings'), { data: { MODE: 'second' } });
});

test("a terminated pod's Secrets and tokens are deleted from the disk", async (t) => {
  const node = await startNode(t);
  await node.sources().token('', 3_600);
  await node.wait(1_000);
  t.is(node.disk.files().length, 4);
  node.runtime.crash(node.container().id, 0);
  await node.wait(5_000);
  t.deepEqual(node.disk.files(), []);
});

test('a container does not start with a damaged ConfigMap, and starts when the link returns', async (t) => {
  const node = await startNode(t);
  node.link.isCut = true;
  await node.reboot(() => writeFileSync(node.disk.files().find((file) => file.includes('settings'))!, '{}'));
  t.deepEqual([node.container().state, node.disk.reported.length], ['exited', 1]);
  t.truthy(node.waitingReason());
  node.link.isCut = false;
  await node.wait(120_000);
  t.is(node.container().state, 'running');
});
