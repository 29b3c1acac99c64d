/** The ports as one instance of the agent sees them. Reads are not fenced, and neither are lifecycle hooks. */
import type { ContainerRuntime } from '../containers/container-runtime.js';
import type { FilledPod, PodVolumes } from '../volumes/pod-volumes.js';
import type { InstanceFence } from './instance-fence.js';
import type { UpLink } from './up-link.js';

type Rule = (fence: InstanceFence, work: () => Promise<unknown>, firstArgument: unknown) => Promise<unknown>;
type Rules<Port> = Readonly<Partial<Record<keyof Port, Rule>>>;

const passed: Rule = (fence, work) => fence.pass(work);
const tracked: Rule = (fence, work) => fence.track(work);
const trackedForPod: Rule = (fence, work, pod) =>
  fence.trackForPod(typeof pod === 'string' ? pod : (pod as FilledPod).metadata.uid, work);

const runtimeRules: Rules<ContainerRuntime> = {
  createSandbox: tracked,
  stopSandbox: tracked,
  removeSandbox: tracked,
  createContainer: tracked,
  startContainer: tracked,
  updateResources: tracked,
  removeContainer: tracked,
  holdImage: tracked,
  // These may take minutes, and can be repeated meanwhile.
  stopContainer: passed,
  pullImage: passed,
};

const volumeRules: Rules<PodVolumes> = {
  prepare: trackedForPod,
  refresh: trackedForPod,
  subPath: trackedForPod,
  writeFile: trackedForPod,
  createPodDirectory: trackedForPod,
  populateImageVolume: trackedForPod,
  fill: trackedForPod,
  removeScratch: trackedForPod,
  release: trackedForPod,
  remove: trackedForPod,
};

/** The next instance starts from the statuses that the control plane has accepted. */
const linkRules: Rules<UpLink> = {
  ask: (fence, work, method) => (method === 'report' ? fence.track(work) : fence.pass(work)),
};

export const fenceRuntime = (fence: InstanceFence, runtime: ContainerRuntime) => fenced(fence, runtime, runtimeRules);
export const fenceVolumes = (fence: InstanceFence, volumes: PodVolumes) => fenced(fence, volumes, volumeRules);
export const fenceLink = (fence: InstanceFence, link: UpLink) => fenced(fence, link, linkRules);

function fenced<Port extends object>(fence: InstanceFence, port: Port, rules: Rules<Port>): Port {
  return new Proxy(port, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      const rule = rules[name as keyof Port];
      if (!rule) return member.bind(target) as unknown;
      return (...args: unknown[]) => rule(fence, () => member.apply(target, args) as Promise<unknown>, args[0]);
    },
  });
}
