/**
 * A control plane with node-links and a fleet of simulated nodes, in virtual time. No scheduler runs, so tests bind
 * pods themselves.
 */
import { nodeLinkDefinitions } from '../../../../actors/node-links/definitions.js';
import { Heartbeats } from '../../../../actors/node-links/heartbeats.js';
import type { TokenIssuer } from '../../../../actors/node-links/token-issuer.js';
import type { MemoryBus } from '../../../../bus/memory-bus.js';
import { nodeHolderSubject } from '../../../../bus/subjects.js';
import type { ControlPlane } from '../../../../server/control-plane/control-plane.js';
import type { LoadHousekeeping } from '../../../../node-agent/node/lazy-housekeeping.js';
import { SimulatedFleet } from '../../../../node-agent/node/simulated-fleet.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { type Logger, silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import type { NodeHolder } from '../../../../schemas/messages/node-identity.js';
import type { Event, Node, Pod } from '../../../../schemas/meta/object.js';
import { release } from '../../../../schemas/release.js';
import { type ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { emptyStage, namespaces } from '../../../harness/stage/stage.js';

/** The fields with which a test registers or sends a heartbeat as the agent that holds the Node, if one runs. */
export async function asHolder(bus: Pick<MemoryBus, 'gather'>, node: string) {
  const ask = { id: '', address: `node/${node}`, method: 'identify', message: {}, from: 'system' as const };
  const [reply] = await bus.gather(nodeHolderSubject(node), { ...ask, budgetMs: 1_000 }, 1);
  const incarnation = reply?.kind === 'answer' ? (reply.answer as NodeHolder).incarnation : 'test';
  const claim = { standing: 'holding' } as const;
  return { incarnation, claim, actor: { restarts: 0 }, format: release.format, storeGeneration: OTHER_GENERATION };
}

/** A heartbeat with a gap gets a snapshot if it names another store generation. */
const OTHER_GENERATION = 1_000;

export interface LinkStage {
  readonly clock: ManualClock;
  readonly bus: MemoryBus;
  readonly controlPlane: ControlPlane;
  readonly fleet: SimulatedFleet;
  readonly heartbeats: Heartbeats;
  createPod(name: string, node: string, spec?: object, annotations?: Record<string, string>): Promise<Pod>;
  pod(name: string): Pod | undefined;
  node(name: string): Node | undefined;
  /** Returns the events of a pod as `reason: message`, in order of first occurrence. */
  eventsOf(pod: string): string[];
  /** Waits until the condition holds. Advances time only when nothing else is pending. */
  until(holds: () => boolean, withinMs?: number): Promise<void>;
}

export interface LinkStageOptions {
  readonly nodes?: readonly string[];
  readonly logger?: Logger;
  readonly care?: LoadHousekeeping;
  readonly plugins?: readonly AdmissionPlugin[];
  readonly tokens?: TokenIssuer;
  /** The sites of the nodes whose machines have joined with a site's token. */
  readonly machineSites?: Readonly<Record<string, string>> | undefined;
}

function machineSecret(name: string, site: string) {
  const record = { name, site, since: '2026-01-01T00:00:00Z', keys: { agent: { bus: `U${'A'.repeat(55)}` } } };
  const metadata = { namespace: 'kube-system', name: `machine.${name}` };
  return { apiVersion: 'v1', kind: 'Secret', metadata, data: { record: btoa(JSON.stringify(record)) } };
}

export async function startLinkStage(options: LinkStageOptions = {}): Promise<LinkStage> {
  const { clock, bus, controlPlane } = emptyStage(options);
  const logger = options.logger ?? silentLogger;
  await controlPlane.start(['node-link', 'node-link-keeper']);
  await controlPlane.ensure(namespaces('default', 'kube-node-lease'));
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } },
  ]);
  const heartbeats = new Heartbeats(clock);
  const tokens = options.tokens ?? { issue: async () => ({ token: 'signed', expiresAtMs: clock.now() + 3_600_000 }) };
  const records = Object.entries(options.machineSites ?? {}).map(([name, site]) => machineSecret(name, site));
  const hasMachineRecords = records.length > 0;
  if (hasMachineRecords) await controlPlane.ensure([...namespaces('kube-system'), ...records]);
  await controlPlane.run(
    nodeLinkDefinitions({ caches: controlPlane.caches, heartbeats, tokens, hasMachineRecords }),
    [],
  );
  const { care } = options;
  const fleet = new SimulatedFleet({
    bus,
    clock,
    random: new SystemRandom(),
    turn: new SystemTurn(),
    logger,
    loadHousekeeping: care,
  });
  const started = fleet.start(options.nodes ?? ['node-a']);
  for (let i = 0; i < 200; i++) await clock.advance(20);
  await started;
  const client = controlPlane.clientFor('test');
  const object = (type: string, key: string) => controlPlane.caches.loaded(type)?.get(key)?.object;
  return {
    clock,
    bus,
    controlPlane,
    fleet,
    heartbeats,
    async createPod(name, node, spec = {}, annotations) {
      const containers = [{ name: 'c', image: 'app:1' }];
      const metadata = { name, namespace: 'default', ...(annotations ? { annotations } : {}) };
      const written = await client.create('pods', {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata,
        spec: { containers, nodeName: node, ...spec },
      });
      return written.stored.object as Pod;
    },
    pod: (name) => object('pods', `default/${name}`) as Pod | undefined,
    node: (name) => object('nodes', name) as Node | undefined,
    eventsOf(pod) {
      const events = controlPlane.caches
        .loaded('events')!
        .list('default')
        .map((entry) => entry.object as Event);
      return events
        .filter((event) => event.involvedObject.name === pod)
        .map((event) => `${event.reason}: ${event.message}`);
    },
    async until(holds, withinMs = 60_000) {
      const end = clock.monotonic() + withinMs;
      for (;;) {
        for (let i = 0; i < 20 && !holds(); i++) await settle();
        if (holds()) return;
        if (clock.monotonic() >= end) throw new Error('it did not come to pass');
        await clock.advance(50);
      }
    },
  };
}
