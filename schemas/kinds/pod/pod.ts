/** The kind definition of Pods. Its rules are in the other files of this directory. */
import { isTerminalPhase } from '../../meta/pod-phase.js';
import { defineKind, STATUS_VERBS } from '../define-kind.js';
import type { PodInput } from '../input.js';
import type { Subresource } from '../kind.js';
import { podCells, podColumns } from './pod-columns.js';
import { defaultPod, mirrorAddresses } from './pod-defaults.js';
import { ephemeralContainersRules } from './pod-ephemeral-containers.js';
import { applyMatchLabelKeys } from './pod-match-label-keys.js';
import { resizeRules } from './pod-resize.js';
import { completePodLevelResources } from './pod-resource-defaults.js';
import { initialPodStatus, preparePodStatusUpdate, validatePodStatusUpdate } from './pod-status.js';
import { validatePodUpdate } from './pod-update.js';
import { validatePod, validatePodCreate } from './pod-validation.js';
import { podWarnings, podStatusWarnings } from './pod-warnings.js';
import { appArmorWarnings, copyAppArmorAnnotations } from './pod-apparmor.js';

const STREAM = ['create', 'get'];

const subresources: readonly Subresource[] = [
  { name: 'attach', kind: 'PodAttachOptions', verbs: STREAM },
  { name: 'binding', kind: 'Binding', verbs: ['create'] },
  { name: 'ephemeralcontainers', kind: 'Pod', verbs: STATUS_VERBS },
  { name: 'eviction', group: 'policy', version: 'v1', kind: 'Eviction', verbs: ['create'] },
  { name: 'exec', kind: 'PodExecOptions', verbs: STREAM },
  { name: 'log', kind: 'Pod', verbs: ['get'] },
  { name: 'portforward', kind: 'PodPortForwardOptions', verbs: STREAM },
  { name: 'proxy', kind: 'PodProxyOptions', verbs: ['create', 'delete', 'get', 'patch', 'update'] },
  { name: 'resize', kind: 'Pod', verbs: STATUS_VERBS },
  { name: 'status', kind: 'Pod', verbs: STATUS_VERBS },
];

/** Unbound and terminated pods are deleted immediately. A negative grace period counts as 1. */
function graceSecondsOf({ spec, status }: PodInput): number | undefined {
  if (!spec?.nodeName || isTerminalPhase(status?.phase)) return undefined;
  const seconds = spec.terminationGracePeriodSeconds ?? 0;
  return seconds < 0 ? 1 : seconds;
}

export const pod = defineKind<PodInput>({
  group: '',
  version: 'v1',
  kind: 'Pod',
  plural: 'pods',
  shortNames: ['po'],
  categories: ['all'],
  subresources,
  schema: 'io.k8s.api.core.v1.Pod',
  hasGeneration: true,
  graceSecondsOf,

  selectableFields: {
    'spec.nodeName': ({ spec }) => spec?.nodeName ?? '',
    'spec.restartPolicy': ({ spec }) => spec?.restartPolicy ?? '',
    'spec.schedulerName': ({ spec }) => spec?.schedulerName ?? '',
    'spec.serviceAccountName': ({ spec }) => spec?.serviceAccountName ?? '',
    'spec.hostNetwork': ({ spec }) => String(spec?.hostNetwork === true),
    'status.phase': ({ status }) => status?.phase ?? '',
    'status.podIP': ({ status }) => status?.podIPs?.[0]?.ip ?? status?.podIP ?? '',
    'status.podIPs': ({ status }) => (status?.podIPs ?? []).map(({ ip }) => ip).join(','),
    'status.nominatedNodeName': ({ status }) => status?.nominatedNodeName ?? '',
  },

  applyDefaults: defaultPod,
  applyStatusDefaults: mirrorAddresses,
  prepareForCreate(object, { nowMs }) {
    object.spec ??= {};
    // Pod-level resources are completed only here, so that they include what admission gave the containers.
    if (object.spec.resources) {
      defaultPod(object);
      object.spec.resources = completePodLevelResources(object.spec);
    }
    object.status = initialPodStatus(object, nowMs);
    applyMatchLabelKeys(object);
    copyAppArmorAnnotations(object);
  },
  prepareForUpdate(next, previous) {
    next.status = previous.status;
    const { resources } = previous.spec;
    if (resources && !next.spec?.resources) next.spec = { ...next.spec, resources };
  },
  prepareForStatusUpdate: preparePodStatusUpdate,
  validate: validatePod,
  validateCreate: validatePodCreate,
  validateUpdate: validatePodUpdate,
  validateStatusUpdate: validatePodStatusUpdate,
  targetRules: { ephemeralcontainers: ephemeralContainersRules, resize: resizeRules },
  draftWarningsOf: (draft) => (draft.spec?.os?.name === 'windows' ? [] : appArmorWarnings('', draft)),
  warningsOf: podWarnings,
  statusWarningsOf: podStatusWarnings,
  columns: podColumns,
  cells: podCells,
});
