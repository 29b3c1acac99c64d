import type { Mechanism } from './mechanism.js';
import { accesses, grantedRules } from './questions/access.js';
import { builtInObjects } from './questions/built-in-objects.js';
import { createdObjects } from './questions/created-objects.js';
import { customObjects } from './questions/custom-objects.js';
import { driverVolumes } from './questions/driver-volumes.js';
import { goSyntax } from './questions/go-syntax.js';
import { cleanedImages, evictions } from './questions/machine-care.js';
import { manifestFiles } from './questions/manifest-files.js';
import { correctedStarts, environments, variableFiles } from './questions/node-environment.js';
import { podHostnames, resolverFiles } from './questions/node-files.js';
import { oomScores, preemptedPods } from './questions/node-preemption.js';
import { podSyncs } from './questions/pod-syncs.js';
import { containerMounts } from './questions/node-mounts.js';
import { hostsFiles, serviceVariables } from './questions/node-names.js';
import { podShares, podStatuses } from './questions/node-pods.js';
import { probeCommands, probeRequests } from './questions/node-requests.js';
import { patches } from './questions/patches.js';
import { patterns } from './questions/patterns.js';
import { judgedPods, podPolicies } from './questions/pod-security.js';
import { quotaUsages } from './questions/quota.js';
import { quantities } from './questions/quantities.js';
import { fieldSelectors, labelSelectors, selectorObjects } from './questions/selectors.js';
import { yamlBodies } from './questions/yaml-bodies.js';
import { yamlScalars } from './questions/yaml-scalars.js';

export const mechanisms: readonly Mechanism<any>[] = [
  quantities,
  labelSelectors,
  selectorObjects,
  fieldSelectors,
  patches,
  patterns,
  customObjects,
  builtInObjects,
  createdObjects,
  yamlScalars,
  yamlBodies,
  manifestFiles,
  judgedPods,
  podPolicies,
  accesses,
  grantedRules,
  quotaUsages,
  probeRequests,
  probeCommands,
  podShares,
  podStatuses,
  podSyncs,
  serviceVariables,
  hostsFiles,
  resolverFiles,
  podHostnames,
  environments,
  containerMounts,
  correctedStarts,
  variableFiles,
  preemptedPods,
  oomScores,
  evictions,
  cleanedImages,
  driverVolumes,
  ...goSyntax,
];
