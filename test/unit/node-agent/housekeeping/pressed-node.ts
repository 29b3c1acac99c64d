/** A complete agent in virtual time, whose link can be cut and whose machine can run short or shut down. */
import type { ExecutionContext } from 'ava';
import { type Ask, AskTimeoutError, type Bus, type EventHandler } from '../../../../bus/bus.js';
import { SimulatedRuntime } from '../../../../node-agent/containers/simulated-runtime.js';
import { GracefulShutdown } from '../../../../node-agent/housekeeping/graceful-shutdown.js';
import type { MachineGauge } from '../../../../node-agent/housekeeping/machine-gauge.js';
import { NodeHousekeeping } from '../../../../node-agent/housekeeping/node-housekeeping.js';
import { parseThresholds } from '../../../../node-agent/housekeeping/thresholds.js';
import { MemoryAgentState } from '../../../../node-agent/node/agent-state.js';
import type { LoadHousekeeping } from '../../../../node-agent/node/lazy-housekeeping.js';
import { NodeAgent } from '../../../../node-agent/node/node-agent.js';
import type { CacheDirectory } from '../../../../node-agent/offline/cache-directory.js';
import { SimulatedVolumes } from '../../../../node-agent/volumes/simulated-volumes.js';
import { sleep } from '../../../../runtime/process/clock.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';
import { temporaryCache } from '../offline/open-cache.js';
// Loading a module takes real time, during which virtual time would pass.
import '../../../../node-agent/housekeeping/evictor.js';
import '../../../../node-agent/housekeeping/image-manager.js';

const thresholds = parseThresholds('memory.available<100,nodefs.available<100,pid.available<100');
const container = {
  name: 'c',
  image: 'app:1',
  envFrom: [{ configMapRef: { name: 'settings' } }],
  volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }],
};

/** Starts the node with the pod `till`, which takes a second to stop and then exits with 0. */
export async function startPressedNode(t: ExecutionContext, spec: object = {}) {
  const stage = await startLinkStage({ nodes: [] });
  const { clock } = stage;
  const link = { isCut: false, losesReplies: false };
  const available = { memory: 1_000, disk: 1_000, pids: 1_000 };
  const used = { memory: 500, volume: 0, layers: new Map<string, number>() };
  const overrides: Partial<Bus> = {
    isConnected: () => !link.isCut,
    async ask(subject: string, ask: Ask) {
      const answer = link.isCut ? undefined : await stage.bus.ask(subject, ask);
      const isFailed = stage.pod('till')?.status?.phase === 'Failed';
      if (!link.isCut && !(link.losesReplies && isFailed)) return answer;
      await sleep(clock, ask.budgetMs);
      throw new AskTimeoutError('the link is cut');
    },
    subscribe: (subject: string, handler: EventHandler) =>
      stage.bus.subscribe(subject, (message, on) => void (link.isCut || link.losesReplies || handler(message, on))),
  };
  const bus = new Proxy<Bus>(stage.bus, { get: (real, name: keyof Bus) => overrides[name] ?? real[name]?.bind(real) });
  const random = new SeededRandom(1);
  const written = async (id: string) => ({ layerBytes: used.layers.get(id) ?? 0, logBytes: 0 });
  const runtime = Object.assign(new SimulatedRuntime({ clock, random, initMs: 30_000 }), { written });
  const volumes = Object.assign(new SimulatedVolumes(), { removeScratch: async () => void (used.volume = 0) });
  const gauge: MachineGauge = {
    observe: async () => ({
      'memory.available': { capacity: 1_000, available: available.memory },
      'nodefs.available': { capacity: 1_000, available: available.disk },
      'pid.available': { capacity: 1_000, available: available.pids },
    }),
    hasImageDisk: () => false,
    sizesOf: async (paths) => new Map(paths.map((path) => [path, used.volume])),
  };
  const measure = async () => {
    const whole = { workingSetBytes: used.memory, details: { processes: 500 } };
    return { whole, containers: [whole] };
  };
  let shutdown = Promise.withResolvers<void>();
  let isReleased = false;
  const acquire = () => ({ started: (shutdown = Promise.withResolvers()).promise, release: () => (isReleased = true) });
  const loadHousekeeping: LoadHousekeeping = async (context) => {
    await new GracefulShutdown({ agent: context, seconds: 30, locks: { allow: async () => {}, acquire } }).start();
    const imageList = { exists: () => false, read: async () => '{}', write: async () => {} };
    const images = { highPercent: 85, lowPercent: 80 };
    return new NodeHousekeeping(
      { dataDirectory: '/simulated', gauge, thresholds, imageList, images, print: () => {} },
      { ...context, host: { usage: async () => ({ pod: measure }) } as never },
    );
  };
  const disk = temporaryCache(t, clock);
  const parts = { nodeName: 'shop', bus, runtime, volumes, clock, random, loadHousekeeping, logger: silentLogger };
  const dataStore = new MemoryAgentState();
  let agent: NodeAgent;
  let configCache: CacheDirectory;
  const wait = async (seconds: number) => {
    for (let i = 0; i < seconds * 4; i++) await clock.advance(250);
  };
  const start = async () => {
    configCache = await disk.open();
    agent = new NodeAgent({ ...parts, turn: new SystemTurn(), transport: {} as never, dataStore, configCache });
    void agent.start();
    await wait(5);
  };
  await stage.controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings', namespace: 'default' } },
  ]);
  await start();
  const scratch = { name: 'scratch', emptyDir: { sizeLimit: '500' } };
  const usual = { automountServiceAccountToken: false, containers: [container], volumes: [scratch] };
  await stage.createPod('till', 'shop', { ...usual, ...spec }, { 'simulated.troupe.dev/stop-delay': '1s' });
  await wait(5);
  const worker = () => [...agent.pods][0]!;
  return {
    stage,
    link,
    available,
    used,
    runtime,
    dataStore,
    wait,
    worker,
    container: (name = 'c') => worker().container(name)?.current,
    /** Resolves when the agent lets the shutdown proceed. Unless a reboot follows, the shutdown is cancelled. */
    async shutDown() {
      shutdown.resolve();
      await stage.until(() => isReleased);
    },
    async reboot() {
      await agent.stop();
      await configCache.close();
      runtime.reboot();
      await start();
    },
  };
}
