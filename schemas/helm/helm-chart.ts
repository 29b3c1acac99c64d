/** The HelmChart type: a Helm release that the cluster installs and upgrades as a service account. */
import type { KubeObject } from '../meta/object.js';

export const HELM_GROUP = 'helm.troupe.dev';
export const HELM_CHART_TYPE = `helmcharts.${HELM_GROUP}`;

/** Exactly one of `chart` and `chartContent` is set. Defaults are in helm-definitions.ts. */
export interface HelmChartSpec {
  readonly serviceAccountName: string;
  /** A name in `repo`, an `oci://` reference, or the HTTP(S) URL of an archive. */
  readonly chart?: string;
  readonly repo?: string;
  readonly version?: string;
  /** A chart archive in base64. */
  readonly chartContent?: string;
  /** `sha256:HEX` of the chart archive. */
  readonly digest?: string;
  readonly authSecret?: { readonly name: string };
  readonly dockerRegistrySecret?: { readonly name: string };
  readonly repoCA?: string;
  readonly insecureSkipTLSVerify?: boolean;
  readonly plainHTTP?: boolean;
  readonly releaseName?: string;
  readonly targetNamespace?: string;
  readonly createNamespace?: boolean;
  /** Later sources override earlier ones: `valuesContent`, `values`, `valuesSecrets`. */
  readonly valuesContent?: string;
  readonly values?: Readonly<Record<string, unknown>>;
  readonly valuesSecrets?: readonly {
    readonly name: string;
    readonly keys?: readonly string[];
    readonly ignoreUpdates?: boolean;
  }[];
  readonly dependsOn?: readonly { readonly name: string; readonly namespace?: string }[];
  readonly suspend?: boolean;
  /** A Go duration. */
  readonly timeout?: string;
  readonly wait?: boolean;
  readonly forceConflicts?: boolean;
  readonly takeOwnership?: boolean;
  readonly skipCRDs?: boolean;
  readonly deletionPolicy?: 'Keep' | 'Uninstall';
}

/** `Unknown` means that work is pending or in progress, and `False` that something failed. */
export interface HelmCondition {
  readonly type: 'Ready';
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration?: number | undefined;
  readonly lastTransitionTime?: string;
}

export interface HelmChartStatus {
  readonly observedGeneration?: number | undefined;
  readonly conditions?: readonly HelmCondition[];
  /** The release's deployed revision. */
  readonly revision?: number | undefined;
  /** These four describe the last successful installation or upgrade. */
  readonly chartVersion?: string | undefined;
  readonly chartDigest?: string | undefined;
  readonly appliedInputs?: string | undefined;
  readonly keptObjects?: readonly string[] | undefined;
  /** Hashes of the latest steps of the rollout to members or sites, while the HelmChart waits for it. */
  readonly rolloutSteps?: readonly string[] | undefined;
  /** These four describe the consecutive failures since then. */
  readonly failures?: number | undefined;
  readonly failedInputs?: string | undefined;
  readonly lastError?: string | undefined;
  readonly nextAttemptTime?: string | undefined;
}

export type HelmChart = KubeObject & { readonly spec: HelmChartSpec; readonly status?: HelmChartStatus };

export interface ReleaseName {
  readonly namespace: string;
  readonly name: string;
}

export const releaseOfChart = ({ metadata, spec }: HelmChart): ReleaseName => ({
  namespace: spec.targetNamespace ?? metadata.namespace ?? '',
  name: spec.releaseName ?? metadata.name,
});

/** The names of the Secrets, in the HelmChart's namespace, that its spec refers to. */
export const secretNamesOf = ({ valuesSecrets = [], authSecret, dockerRegistrySecret }: HelmChartSpec): string[] => [
  ...new Set([...valuesSecrets, authSecret, dockerRegistrySecret].flatMap((secret) => secret?.name ?? [])),
];
