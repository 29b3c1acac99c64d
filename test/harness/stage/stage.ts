/** A control plane over an in-memory store, in virtual time, for tests of several components together. */
import type { DependencyContainer } from 'tsyringe';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { ControlPlane } from '../../../server/control-plane/control-plane.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import type { PluginSelection } from '../../../admission/plugin-selection.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { ManualClock } from './manual-clock.js';
import type { Contained } from '../../../runtime/containment/containment.js';

export interface Stage {
  readonly container: DependencyContainer;
  readonly clock: ManualClock;
  readonly controlPlane: ControlPlane;
  readonly bus: MemoryBus;
  readonly store: MemoryStore;
}

interface StageOptions extends Contained {
  readonly logger?: Logger;
  /** These run after the built-in plugins. */
  readonly plugins?: readonly AdmissionPlugin[] | undefined;
  readonly pluginSelection?: PluginSelection | undefined;
  /** A stopped stage whose store is reused. */
  readonly after?: Stage;
}

/** Creates the namespaces `default` and `kube-system` and a Service range. No controller runs. */
export async function startStage(options: StageOptions & { cidrs?: readonly string[] } = {}): Promise<Stage> {
  const stage = emptyStage(options);
  await stage.controlPlane.start(['auctioneer', 'bidder', 'node-link']);
  const { cidrs = ['10.96.0.0/12'] } = options;
  const range = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: 'kubernetes' },
    spec: { cidrs },
  };
  await stage.controlPlane.ensure([...namespaces('default', 'kube-system'), range]);
  return stage;
}

/** Does not start the control plane. */
export function emptyStage({
  logger = silentLogger,
  plugins = [],
  pluginSelection,
  after,
  containment,
}: StageOptions = {}): Stage {
  const clock = after?.clock ?? new ManualClock();
  const turn = new SystemTurn();
  const bus = new MemoryBus();
  const incarnation = after ? 'the next stage' : 'stage';
  const store = after?.store ?? new MemoryStore({ clock, turn, incarnation });
  if (after) store.reopen(incarnation);
  const container = createContainer({
    clock,
    turn,
    bus,
    store,
    random: new SystemRandom(),
    logger,
    incarnation,
    plugins,
    pluginSelection,
    containment,
  });
  const controlPlane = container.resolve(ControlPlane);
  return { container, clock, controlPlane, bus, store };
}

export function namespaces(...names: string[]) {
  return names.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
}
