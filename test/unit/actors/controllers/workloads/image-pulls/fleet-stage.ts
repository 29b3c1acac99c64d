/** A whole control plane with simulated nodes in virtual time, whose downloads finish when the test allows them. */
import type { RegistryAuth } from '../../../../../../node-agent/containers/container-runtime.js';
import { SimulatedFleet } from '../../../../../../node-agent/node/simulated-fleet.js';
import { silentLogger } from '../../../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../../../runtime/process/turn.js';
import type { AdmissionPlugin } from '../../../../../../runtime/writes/admission-plugin.js';
import { bootstrapObjects } from '../../../../../../schemas/kinds/core/bootstrap-objects.js';
import { conditionOf } from '../../../../../../schemas/meta/conditions.js';
import type { KubeObject, Node, Pod } from '../../../../../../schemas/meta/object.js';
import { PRE_PULL_FEATURE, PULLED_CONDITION } from '../../../../../../schemas/sites/image-pulls.js';
import { RESERVED_TAINT } from '../../../../../../schemas/sites/reservation.js';
import { missingSiteSettings, SITE_LABEL } from '../../../../../../schemas/sites/site.js';
import { actorTypes, ClusterActors } from '../../../../../../server/wiring/cluster-actors.js';
import { ClusterControllers } from '../../../../../../server/wiring/cluster-controllers.js';
import { frontProxy, inertCa } from '../../../../../../simulator/cluster/stand-ins.js';
import { settle } from '../../../../../harness/stage/manual-clock.js';
import { connectRegistry } from '../../../../../harness/stage/simulated-registry.js';
import { emptyStage } from '../../../../../harness/stage/stage.js';

export const OLD = 'app:1';
const STEP_MS = 250;
const PATIENCE_MS = 400_000;

interface FleetOptions {
  /** Each node is alone in its site, except for `hub`, which has none. */
  readonly nodes: readonly string[];
  readonly imagePullsMax?: number;
  readonly plugins?: readonly AdmissionPlugin[];
}

interface Pull {
  readonly node: string;
  readonly image: string;
  readonly auth: RegistryAuth | undefined;
  finish(): void;
}

export const reasonOf = (pod: Pod | undefined) => conditionOf(pod?.status?.conditions, PULLED_CONDITION)?.reason;
const isReady = ({ metadata, status }: Pod) =>
  !metadata.deletionTimestamp && conditionOf(status?.conditions, 'Ready')?.status === 'True';

export async function startFleet(t: { teardown(fn: () => unknown): void }, options: FleetOptions) {
  const { clock, bus, controlPlane, container } = emptyStage(options);
  const [caCertificatePem, random, turn] = ['simulated', new SystemRandom(), new SystemTurn()];
  const fleet = new SimulatedFleet({ bus, clock, random, turn, logger: silentLogger });
  t.teardown(() => fleet.stop().then(() => controlPlane.stop()));
  await controlPlane.start(actorTypes);
  await controlPlane.ensure(
    bootstrapObjects({ caCertificatePem, apiHost: '127.0.0.1', apiPort: 6443, serviceAddress: '10.96.0.1' }),
  );
  const tokens = { issue: async () => ({ token: 'simulated', expiresAtMs: clock.now() + 3_600_000 }) };
  const facts = { caCertificatePem, tokens, csrSigner: inertCa, frontProxy, imagePullsMax: options.imagePullsMax };
  const shards = container.resolve(ClusterControllers).shards(facts);
  const controllers = shards.flatMap(({ create }) => create());
  await controlPlane.run(container.resolve(ClusterActors).definitions(facts), controllers);

  const client = controlPlane.clientFor('test');
  const all = <T extends KubeObject>(type: string) =>
    (controlPlane.caches.loaded(type)?.list() ?? []).map(({ object }) => object as T);
  const until = async (holds: () => boolean) => {
    for (const endMs = clock.monotonic() + PATIENCE_MS; !holds(); await clock.advance(STEP_MS)) {
      if (clock.monotonic() > endMs) throw new Error(`timed out waiting for ${holds.toString()}`);
      for (let i = 0; i < 3; i++) await settle();
    }
  };
  const wait = (ms: number, endMs = clock.monotonic() + ms) => until(() => clock.monotonic() >= endMs);
  const patch = (type: string, key: string, by: object) =>
    client.patch(type, key, { patchType: 'strategic', patch: by, target: '' });
  const node = (name: string) => all<Node>('nodes').find(({ metadata }) => metadata.name === name);

  void fleet.start(options.nodes);
  await until(() => options.nodes.every(node));
  const pulls: Pull[] = [];
  for (const [name, { runtime }] of fleet.machines)
    connectRegistry(runtime, (image, auth) => new Promise((finish) => pulls.push({ node: name, image, auth, finish })));
  const inSites = options.nodes.filter((name) => name !== 'hub');
  for (const name of inSites) await patch('nodes', name, { metadata: { labels: { [SITE_LABEL]: name } } });
  await until(() => inSites.every((name) => node(name)?.status?.declaredFeatures?.includes(PRE_PULL_FEATURE)));

  const pods = () => all<Pod>('pods');
  /** The nodes of the ready pods that run the image, sorted. */
  const running = (image: string) =>
    pods()
      .filter((pod) => isReady(pod) && pod.status?.containerStatuses?.[0]?.image === image)
      .map(({ spec }) => spec.nodeName ?? '')
      .sort()
      .join();
  return {
    bus,
    client,
    fleet,
    pulls,
    all,
    pods,
    until,
    wait,
    patch,
    running,
    podOn: (name: string) => pods().find(({ spec }) => spec.nodeName === name),
    finish: (name: string) => {
      for (const pull of pulls) if (pull.node === name) pull.finish();
    },
    /** Stops the node's agent, and waits until the control plane has marked its pods as not ready. */
    async disconnect(name: string) {
      await fleet.machines.get(name)!.agent.stop();
      await until(() => !pods().some((pod) => pod.spec.nodeName === name && isReady(pod)));
    },
    /** Gives the new agent its site's settings before it registers, which a real one reads from disk. */
    async restart(name: string) {
      const machine = fleet.machines.get(name)!;
      const { agent } = machine;
      void fleet.restartAgent(name);
      while (machine.agent === agent) await Promise.resolve();
      machine.agent.site.receive({ site: missingSiteSettings(name) });
    },
    /** Creates the workload `web` with one pod on each node, and returns a function that changes its pod spec. */
    async deploy(kind: string, spec: object = {}) {
      const [type, labels] = [`${kind.toLowerCase()}s.apps`, { app: 'web' }];
      const containers = [{ name: 'app', image: OLD, ports: [{ containerPort: 80, hostPort: 80 }] }];
      const tolerations = [{ key: RESERVED_TAINT, operator: 'Exists' }];
      const template = { metadata: { labels }, spec: { containers, tolerations } };
      const replicas = kind === 'DaemonSet' ? {} : { replicas: options.nodes.length };
      await client.create(type, {
        apiVersion: 'apps/v1',
        kind,
        metadata: { name: 'web', namespace: 'default' },
        spec: { selector: { matchLabels: labels }, template, ...replicas, ...spec },
      });
      await until(() => running(OLD) === options.nodes.toSorted().join());
      return (image: string, more: object = {}) =>
        patch(type, 'default/web', { spec: { template: { spec: { containers: [{ name: 'app', image }], ...more } } } });
    },
  };
}
