/** Finds the fields of a KubeSchedulerConfiguration that are accepted, but have no effect in Troupe. */

/** These configure the kube-scheduler process rather than scheduling. */
export const IGNORED_PROCESS_FIELDS: readonly string[] = [
  'parallelism',
  'leaderElection',
  'clientConnection',
  'enableProfiling',
  'enableContentionProfiling',
  'delayCacheUntilActive',
];
const IGNORED_POINTS: readonly string[] = ['preFilter', 'preScore', 'reserve', 'permit', 'preBind', 'postBind'];

interface PluginSet {
  readonly enabled?: readonly unknown[];
  readonly disabled?: readonly unknown[];
}

interface Profile {
  readonly plugins?: Readonly<Record<string, PluginSet | null>>;
  readonly pluginConfig?: readonly ({ readonly args?: { readonly bindTimeoutSeconds?: number } } | null)[];
}

/** Returns their paths. `document` must be valid. */
export function findIgnoredFields(document: unknown): string[] {
  const fields = document as Readonly<Record<string, unknown>>;
  const profiles = (fields['profiles'] ?? []) as readonly (Profile | null)[];
  return [
    ...IGNORED_PROCESS_FIELDS.filter((name) => name in fields),
    ...profiles.flatMap((profile, i) => findInProfile(profile ?? {}).map((path) => `profiles[${i}].${path}`)),
  ];
}

function findInProfile({ plugins, pluginConfig }: Profile): string[] {
  const points = IGNORED_POINTS.filter(
    (point) => plugins?.[point]?.enabled?.length || plugins?.[point]?.disabled?.length,
  );
  const timeouts = (pluginConfig ?? []).flatMap((entry, i) =>
    entry?.args?.bindTimeoutSeconds === undefined ? [] : `pluginConfig[${i}].args.bindTimeoutSeconds`,
  );
  return [...points.map((point) => `plugins.${point}`), ...timeouts];
}
