/** A container's mounts: their sources, paths and options. */
import { posix } from 'node:path';
import { buildMounts } from '../../../../../node-agent/pod/container-mounts.js';
import type { StartRequest } from '../../../../../node-agent/pod/container-starter.js';
import { ContainerConfigError } from '../../../../../node-agent/pod/environment.js';
import type { PodServices } from '../../../../../node-agent/pod/pod-services.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf } from '../mechanism.js';

interface Mounting {
  readonly pod: Pod;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly ips: readonly string[];
  /** Whether the runtime supports recursive read-only mounts. */
  readonly canRecurse: boolean;
}

const VOLUMES = [
  { name: 'scratch', emptyDir: {} },
  { name: 'machine', hostPath: { path: '/srv' } },
  { name: 'config', configMap: { name: 'c' } },
  { name: 'secret', secret: { secretName: 's' } },
  { name: 'projected', projected: { sources: [] } },
  { name: 'fields', downwardAPI: {} },
  { name: 'claim', persistentVolumeClaim: { claimName: 'a' } },
  { name: 'read-claim', persistentVolumeClaim: { claimName: 'b', readOnly: true } },
];
const PLACES = ['/data', '/var/lib/db/', '/a//b', 'cache', './logs', 'x/../y/', '/etc', '/etc/hosts'];
const SUB_PATHS = ['a', 'a/b', './a/', '..data', '$(A)'];
const PIECES = ['$(A)', '$(A)', '$(B)', '$(B)', '$(C)', '$$(A)', '$(A', '$', '$()', 'logs', 'x/', '.'];
const VALUES = ['web-0', 'web-0', 'a/b', 'a/b', '$(B)', '.', '..x', '', '..', 'a/../b', '/etc'];
/** Indexed by the values that the kubelet sends to its runtime. */
const PROPAGATIONS = ['None', 'HostToContainer', 'Bidirectional'];
/** The kubelet leaves this mount to its runtime. */
const RESOLVER = '/etc/resolv.conf';

/** Generates only mounts that pass API validation. */
function mountAt(pick: Pick, mountPath: string) {
  const readOnly = pick(2) === 0;
  const mountPropagation = oneOf(pick, [undefined, undefined, ...PROPAGATIONS]);
  const mayRecurse = readOnly && (mountPropagation ?? 'None') === 'None';
  const recursiveReadOnly = oneOf(pick, [undefined, 'Disabled', ...(mayRecurse ? ['IfPossible', 'Enabled'] : [])]);
  const subPathExpr = Array.from({ length: 1 + pick(3) }, () => oneOf(pick, PIECES)).join('');
  const part = oneOf(pick, [{}, {}, { subPath: oneOf(pick, SUB_PATHS) }, { subPathExpr }]);
  return { name: oneOf(pick, VOLUMES).name, mountPath, readOnly, mountPropagation, recursiveReadOnly, ...part };
}

export const containerMounts: Mechanism<Mounting> = {
  name: 'container-mounts',
  program: 'kubelet',
  cases: 2_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const places = someOf(pick, PLACES).slice(0, 4);
    const volumeMounts = places.map((place) => mountAt(pick, place));
    const hostNetwork = pick(4) === 0;
    const volumes = pick(20) === 0 ? someOf(pick, VOLUMES) : VOLUMES;
    const spec = { hostNetwork, volumes, containers: [{ name: 'c', volumeMounts, terminationMessagePath: '' }] };
    return {
      pod: { metadata: { namespace: 'n', name: 'p', uid: 'u' }, spec } as unknown as Pod,
      env: ['A', 'B'].map((name) => ({ name, value: oneOf(pick, VALUES) })),
      ips: hostNetwork ? [] : ['10.0.0.5'],
      canRecurse: pick(4) > 0,
    };
  },
  async answer({ pod, env, ips, canRecurse }) {
    const volumes = {
      subPath: async (_: Pod, name: string, subPath: string) => posix.resolve('/volumes', name, `./${subPath}`),
      writeFile: async (_: string, name: string) => `/pod/${name}`,
      hostNames: async () => '',
      hostDns: async () => ({ servers: [], searches: [], options: [] }),
    };
    const services = { volumes, machine: { hasRecursiveReadOnly: canRecurse } } as unknown as PodServices;
    const volumePaths = new Map(pod.spec.volumes!.map(({ name }) => [name, `/volumes/${name}`]));
    const order = { pod, container: pod.spec.containers[0], volumePaths, sandbox: { ips } } as unknown as StartRequest;
    try {
      const mounts = await buildMounts(services, order, new Map(env.map(({ name, value }) => [name, value])));
      return mounts
        .filter(({ containerPath }) => containerPath !== RESOLVER)
        .map(({ hostPath, containerPath, readOnly, recursiveReadOnly = false, propagation = 'None' }) =>
          [hostPath, containerPath, readOnly, recursiveReadOnly, PROPAGATIONS.indexOf(propagation)].join(' '),
        )
        .join('\n');
    } catch (error) {
      if (error instanceof ContainerConfigError) return error.message;
      throw error;
    }
  },
};
