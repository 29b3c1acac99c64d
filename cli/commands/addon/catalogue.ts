/** The add-ons that `troupe addon` offers. The check `addons` or `acme` must install an entry's chart. */
import type { ApiObject } from '../../../client/session.js';

export interface Addon {
  /** Also the name of the chart, of the release and of the HelmChart. */
  readonly name: string;
  readonly description: string;
  /** The project's own repository, which an upgrade replaces with the pinned archive. */
  readonly repo: string;
  /** The archive's URL. One in a Git repository names a commit, because projects have rewritten archives there. */
  readonly archiveUrl: string;
  readonly version: string;
  /** The SHA-256 of the archive. The project's `index.yaml` has the same. */
  readonly digest: string;
  readonly namespace: string;
  /** Troupe's defaults, which `--values` overrides. */
  readonly values: object;
  readonly dependents: readonly Dependents[];
}

/** The objects of one kind that stop working without an add-on. */
interface Dependents {
  readonly kind: string;
  readonly path: string;
  /** By default, all of them do. */
  readonly select?: (object: ApiObject) => boolean;
}

const usesNfsDriver = ({ spec }: ApiObject): boolean =>
  (spec as { csi?: { driver?: string } } | undefined)?.csi?.driver === 'nfs.csi.k8s.io';

export const catalogue: readonly Addon[] = [
  {
    name: 'cert-manager',
    description: "Obtains and renews TLS certificates, such as those of stacks' domains",
    repo: 'https://charts.jetstack.io',
    archiveUrl: 'https://charts.jetstack.io/charts/cert-manager-v1.21.3.tgz',
    version: 'v1.21.3',
    digest: 'sha256:9ec67938b2981d8b333af61b3fcf53e26b4f6f5deb7ccda3de4ea116bb373a17',
    namespace: 'cert-manager',
    // The startup check would pull another image to wait for the webhook, as `applyIssuer` does.
    values: { crds: { enabled: true, keep: true }, startupapicheck: { enabled: false } },
    dependents: [{ kind: 'Certificate', path: '/apis/cert-manager.io/v1/certificates' }],
  },
  {
    name: 'csi-driver-nfs',
    description: 'Provisions ReadWriteMany volumes on your NFS server',
    repo: 'https://raw.githubusercontent.com/kubernetes-csi/csi-driver-nfs/master/charts',
    archiveUrl:
      'https://raw.githubusercontent.com/kubernetes-csi/csi-driver-nfs/eb052a9a6723a6eb217ff1141944717d8da6d276/charts/v4.13.4/csi-driver-nfs-4.13.4.tgz',
    version: '4.13.4',
    digest: 'sha256:3b923d981776f37b19808a3ad790d88517ff437ffce6fa1b97e3a10bb5f771a6',
    namespace: 'kube-system',
    values: {},
    dependents: [{ kind: 'PersistentVolume', path: '/api/v1/persistentvolumes', select: usesNfsDriver }],
  },
  {
    name: 'keda',
    description: 'Scales workloads on queues, schedules and other events',
    repo: 'https://kedacore.github.io/charts',
    archiveUrl:
      'https://raw.githubusercontent.com/kedacore/charts/cbb9bb8ce0809dc9048f72302f7c09765d66ed56/docs/keda-2.20.2.tgz',
    version: '2.20.2',
    digest: 'sha256:db60b1fa60f0565fefa4ce2f87e855b6a8854363ee82962fbe28a12a70d64c4c',
    namespace: 'keda',
    // The CRDs are templates, so an uninstallation would delete them together with the users' objects.
    values: { crds: { additionalAnnotations: { 'helm.sh/resource-policy': 'keep' } } },
    dependents: [
      { kind: 'ScaledObject', path: '/apis/keda.sh/v1alpha1/scaledobjects' },
      { kind: 'ScaledJob', path: '/apis/keda.sh/v1alpha1/scaledjobs' },
    ],
  },
];

/** Throws one line for an unknown name. */
export function findAddon(name: string): Addon {
  const addon = catalogue.find((entry) => entry.name === name);
  if (addon) return addon;
  const names = catalogue.map((entry) => entry.name).join(', ');
  throw new Error(`unknown add-on ${JSON.stringify(name)}: choose one of ${names}, or write a HelmChart`);
}
