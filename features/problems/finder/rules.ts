/** The rule for each type. To detect a new problem, add its reason to schemas/problems/problem.ts and a rule here. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { FEDERATED_NAMESPACES } from '../../../schemas/log-sinks/log-sink.js';
import { controllerOf, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import { SITE_TYPE } from '../../../schemas/sites/site.js';
import { findInProposedBindings, isProposedBindings } from './access-findings.js';
import { byCondition, findInNamespace, findInNode, findInSecret, findInService } from './cluster-findings.js';
import { findInMember, findInPlacement, withPropagation } from './federation-findings.js';
import { findFaults, findOutage } from './fault-findings.js';
import { conditionWith, type Finding, MINUTE } from './finding.js';
import { findDirectoryFailure, findInManifestFile, isDirectoryFailure } from './manifest-findings.js';
import { findInHelmChart } from './helm-findings.js';
import { findInIngress, INGRESSES } from './ingress-findings.js';
import { findInCertificate, findInCertificateRequest, findInChallenge, findInIssuer } from './certificate-findings.js';
import { findFailingCronJob, findShortfall, findUnstartedJob } from './member-workload-findings.js';
import { findInPod } from './pod-findings.js';
import { findInGatewayRoute, GATEWAY_ROUTE_TYPES } from './route-findings.js';
import { findUnreservedSite } from './site-findings.js';
import { findInClaim, findInVolume } from './storage-findings.js';
import { findInAutoscaler, findInDaemonSet, findInDeployment, findInJob } from './workload-findings.js';
import { findInStatefulSet, findReplicaFailure } from './workload-findings.js';
import { findInNetworkPolicy, findLostAddresses, findUnservedService } from './network-findings.js';
import { findInFormerMachine, findInWorkerRollout, isFormerMachine, isWorkerRollout } from './machine-findings.js';
import { findInBackupPolicy, findInTransfer, findInVolumeBackup } from './backup-findings.js';

export interface Rule {
  readonly type: string;
  /** Of findings with the same reason, the first that applies is reported. */
  find(object: KubeObject): Finding[];
  /** Excludes an object without parsing it. */
  concerns?(entry: CacheEntry): boolean;
}

const CHECK_DESTINATION = 'Check the URL and the credentials, and that the server is running.';

function findFailingSink(sink: KubeObject): Finding[] {
  const isForMembers = conditionWith(sink, 'Ready', 'False')?.reason === FEDERATED_NAMESPACES;
  const advice = isForMembers
    ? 'Give each member its own sink. This one still ships its other logs.'
    : CHECK_DESTINATION;
  return byCondition('Ready', 'False', 'LogSinkFailing', 'Logs are not delivered', advice)(sink);
}

const sinkRules = [
  findFailingSink,
  byCondition(
    'CaughtUp',
    'False',
    'LogSinkLagging',
    'Logs are delivered late',
    "Check the engine's load and the node's link.",
  ),
];

const findInReplicaSet = (set: KubeObject): Finding[] => [...findReplicaFailure(set), ...findShortfall(set)];

/** Nodes come first, because a failed node explains its pods. Pods explain their owners, so they come next. */
export const rules: readonly Rule[] = [
  { type: 'nodes', find: (node) => [...findInNode(node), ...findOutage(node), ...findLostAddresses(node)] },
  { type: 'pods', find: (pod) => [...findInPod(pod as Pod), ...findFaults(pod as Pod)] },
  { type: 'deployments.apps', find: withPropagation(findInDeployment) },
  {
    type: 'replicasets.apps',
    find: findInReplicaSet,
    concerns: ({ ties }) => controllerOf({ metadata: ties })?.kind !== 'Deployment',
  },
  { type: 'replicationcontrollers', find: findInReplicaSet },
  { type: 'statefulsets.apps', find: withPropagation(findInStatefulSet) },
  { type: 'daemonsets.apps', find: withPropagation(findInDaemonSet) },
  { type: 'jobs.batch', find: (job) => [...findInJob(job), ...findUnstartedJob(job)] },
  { type: 'cronjobs.batch', find: findFailingCronJob },
  { type: 'horizontalpodautoscalers.autoscaling', find: findInAutoscaler },
  { type: 'persistentvolumeclaims', find: findInClaim },
  { type: 'persistentvolumes', find: findInVolume },
  { type: 'services', find: (service) => [...findInService(service), ...findUnservedService(service)] },
  { type: 'networkpolicies.networking.k8s.io', find: findInNetworkPolicy },
  { type: INGRESSES, find: findInIngress },
  ...GATEWAY_ROUTE_TYPES.map((type) => ({ type, find: findInGatewayRoute })),
  { type: 'certificates.cert-manager.io', find: findInCertificate },
  { type: 'certificaterequests.cert-manager.io', find: findInCertificateRequest },
  { type: 'challenges.acme.cert-manager.io', find: findInChallenge },
  { type: 'issuers.cert-manager.io', find: findInIssuer },
  { type: 'clusterissuers.cert-manager.io', find: findInIssuer },
  { type: 'secrets', find: findInSecret, concerns: ({ fields }) => fields?.['type'] === 'kubernetes.io/tls' },
  { type: 'secrets', find: findInFormerMachine, concerns: isFormerMachine },
  { type: 'secrets', find: findInWorkerRollout, concerns: isWorkerRollout },
  { type: 'secrets', find: findInProposedBindings, concerns: isProposedBindings },
  { type: SITE_TYPE, find: findUnreservedSite },
  { type: 'namespaces', find: findInNamespace },
  {
    type: 'apiservices.apiregistration.k8s.io',
    find: byCondition(
      'Available',
      'False',
      'APIServiceDown',
      'The API is unavailable',
      'Repair its server, or delete the APIService if it was uninstalled.',
      2 * MINUTE,
    ),
  },
  { type: 'clusterprofiles.multicluster.x-k8s.io', find: findInMember },
  { type: 'placements.troupe.dev', find: findInPlacement },
  { type: 'manifestfiles.troupe.dev', find: findInManifestFile },
  { type: 'secrets', find: findDirectoryFailure, concerns: isDirectoryFailure },
  { type: 'helmcharts.helm.troupe.dev', find: findInHelmChart },
  { type: 'backuppolicies.backup.troupe.dev', find: findInBackupPolicy },
  { type: 'volumebackups.backup.troupe.dev', find: findInVolumeBackup },
  { type: 'volumetransfers.backup.troupe.dev', find: findInTransfer },
  { type: 'logsinks.troupe.dev', find: (sink) => sinkRules.flatMap((rule) => rule(sink)) },
  {
    type: 'alertreceivers.troupe.dev',
    find: byCondition('Ready', 'False', 'AlertReceiverFailing', 'Alerts are not delivered', CHECK_DESTINATION),
  },
];
