/** What a node leaves to an installed CNI plug-in, and how a pod that installs one is recognized. Pure. */
import type { Pod } from '../../schemas/meta/object.js';

export type Provider = 'troupe' | 'external';

/** The choices of a node with `--network-plugin external`. They are stored in `machine.json`. */
export interface ExternalNetworkChoice {
  readonly services: Provider;
  readonly policies: Provider;
}

/** Whether the pods' traffic must pass Troupe's nftables rules. */
export const usesTroupeRules = ({ services, policies }: ExternalNetworkChoice): boolean =>
  services === 'troupe' || policies === 'troupe';

/** Matches the usual directories, and those of distributions such as k3s and GKE, which charts may default to. */
const CNI_DIRECTORY = /\/cni\/(net\.d|bin)(\/|$)|^\/(etc|opt)\/cni\/?$/;

/** The runtime turns them into arguments of the plug-in `bandwidth`. Other plug-ins read annotations from the API. */
const BANDWIDTH_ANNOTATIONS = ['kubernetes.io/ingress-bandwidth', 'kubernetes.io/egress-bandwidth'];
/** Longer than any valid rate. The runtime returns the annotations with every listing, whose size is limited. */
const RATE_CHARS_MAX = 64;

export const cniAnnotationsOf = ({ metadata: { annotations = {} } }: Pod): Record<string, string> =>
  Object.fromEntries(
    BANDWIDTH_ANNOTATIONS.filter((name) => name in annotations).map((name) => [
      name,
      annotations[name]!.slice(0, RATE_CHARS_MAX),
    ]),
  );

/** Whether the pod can write to a node's CNI directories. Monitoring agents only read them. */
export function installsCniPlugin(spec: Partial<Pod['spec']> | undefined): boolean {
  const volumes = spec?.volumes?.filter(({ hostPath }) => CNI_DIRECTORY.test(hostPath?.path ?? '')) ?? [];
  if (volumes.length === 0) return false;
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].some(({ volumeMounts }) =>
    volumeMounts?.some(({ name, readOnly }) => !readOnly && volumes.some((volume) => volume.name === name)),
  );
}

export const describeUnusedPlugin = (nodes: string): string =>
  `CNI plug-ins are never called on ${nodes}: that requires --runtime containerd and --network-plugin external (docs/install/runtimes.md#cni-plug-ins)`;
