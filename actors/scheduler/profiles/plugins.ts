/** Kubernetes' scheduler plugins, with their extension points and default score weights. */

export const extensionPoints = [
  'preEnqueue',
  'queueSort',
  'preFilter',
  'filter',
  'postFilter',
  'preScore',
  'score',
  'reserve',
  'permit',
  'preBind',
  'bind',
  'postBind',
] as const;

export type ExtensionPoint = (typeof extensionPoints)[number];

interface SchedulerPlugin {
  readonly points: readonly ExtensionPoint[];
  /** Set only for plugins that score by default. */
  readonly weight?: number;
  /** The plugin exists in Kubernetes but not in Troupe. */
  readonly isUnsupported?: true;
}

const filters = ['preFilter', 'filter'] as const;
const scores = ['preScore', 'score'] as const;

/** In the order in which Kubernetes runs them. */
export const schedulerPlugins: ReadonlyMap<string, SchedulerPlugin> = new Map<string, SchedulerPlugin>([
  ['SchedulingGates', { points: ['preEnqueue'] }],
  ['PrioritySort', { points: ['queueSort'] }],
  ['NodeUnschedulable', { points: ['filter'] }],
  ['NodeName', { points: ['filter'] }],
  ['TaintToleration', { points: ['filter', ...scores], weight: 3 }],
  ['NodeAffinity', { points: [...filters, ...scores], weight: 2 }],
  ['NodePorts', { points: filters }],
  ['NodeResourcesFit', { points: [...filters, ...scores], weight: 1 }],
  ['VolumeRestrictions', { points: filters }],
  ['NodeVolumeLimits', { points: filters }],
  ['VolumeBinding', { points: [...filters, 'reserve', 'preBind', ...scores], weight: 1 }],
  ['VolumeZone', { points: filters }],
  ['PodTopologySpread', { points: [...filters, ...scores], weight: 2 }],
  ['InterPodAffinity', { points: [...filters, ...scores], weight: 2 }],
  ['NodeDeclaredFeatures', { points: filters }],
  ['DynamicResources', { points: ['preEnqueue', ...filters, 'postFilter', 'score', 'reserve', 'preBind'], weight: 2 }],
  ['DefaultPreemption', { points: ['preEnqueue', 'postFilter'] }],
  ['NodeResourcesBalancedAllocation', { points: scores, weight: 1 }],
  ['ImageLocality', { points: ['score'], weight: 1 }],
  ['DefaultBinder', { points: ['bind'] }],
  ['GangScheduling', { points: ['preEnqueue', 'reserve', 'permit'], isUnsupported: true }],
]);

/** Plugins that exist only in earlier versions of the configuration API. */
export const removedPlugins: ReadonlySet<string> = new Set([
  'AzureDiskLimits',
  'CinderLimits',
  'EBSLimits',
  'GCEPDLimits',
]);

const byDefault = [...schedulerPlugins].filter(([, { isUnsupported }]) => !isUnsupported);

export const defaultSchedulerPlugins: readonly string[] = byDefault.map(([name]) => name);

export const defaultFilters: readonly string[] = byDefault
  .filter(([, { points }]) => points.includes('filter'))
  .map(([name]) => name);

export const defaultScores: Readonly<Record<string, number>> = Object.fromEntries(
  byDefault.flatMap(([name, { weight }]) => (weight ? [[name, weight]] : [])),
);
