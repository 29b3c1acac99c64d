/** Finds the Services that can reach no pod. */
import { type Assessment, verdictOf } from '../../../health/assessment.js';
import { assessService, type ServicePort, type ServiceReason } from '../../../health/service-health.js';
import { explainEndpointsGap } from '../../../networking/trace/missing-endpoints.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { controllerOf, keyOf, type Service } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { lockName } from '../../../schemas/stacks/lock-name.js';
import { stackOf } from '../../../schemas/stacks/stack-labels.js';
import { asSentence, type Finding, type Lookup, MINUTE, SECOND } from './finding.js';
import { isForMembers } from './member-workload-findings.js';
import type { ProblemScope } from './problem-scope.js';
import { findRoutedServices } from './route-findings.js';
import type { ServiceSurvey } from './service-survey.js';

/** A Service is usually applied together with its workload, and an operator may relabel its pods. */
const GRACE_MS = 30 * SECOND;
/** A command renews its lock every few seconds, by its own clock. */
const LOCK_AGE_MAX_MS = 2 * MINUTE;
/** For a Service that is used only within the cluster, the other causes are the problems of its pods. */
const MISTAKES: readonly ServiceReason[] = ['NoPodMatches', 'PortNotNamed'];
const ABOUT_PODS: readonly ServiceReason[] = ['NoPodReady', 'PodsNotCreated'];

interface Gap {
  readonly assessment: Assessment<ServiceReason>;
  readonly port: ServicePort | undefined;
}

export async function findServicesWithoutPods(
  scope: ProblemScope,
  survey: ServiceSurvey,
): Promise<[CacheEntry, Finding][]> {
  const found: [CacheEntry, Finding][] = [];
  let routed: ReadonlySet<string> | undefined;
  for (const entry of await scope.list('services')) {
    // Nodes forward the requests for the API server's Service even without a ready endpoint.
    if (entry.key === 'default/kubernetes' || entry.ties.deletionTimestamp) continue;
    if ((await survey.isFullyServed(entry)) || !(await scope.includes('pods', entry.namespace))) continue;
    if (await isForMembers(entry.object, scope.lookup)) continue;
    routed ??= await findRoutedServices(scope);
    const finding = await findInServiceWithoutPods(survey, entry, routed.has(entry.key));
    if (finding) found.push([entry, finding]);
  }
  return found;
}

async function findInServiceWithoutPods(
  survey: ServiceSurvey,
  entry: CacheEntry,
  isRouted: boolean,
): Promise<Finding | undefined> {
  const service = entry.object as Service;
  const isExposed = isRouted || service.spec?.type === 'LoadBalancer';
  if (mayLackEndpoints(service, isExposed)) return undefined;
  const evidence = await survey.evidenceOf(entry);
  const gaps = (service.spec?.ports ?? [undefined]).map(
    (port): Gap => ({ port, assessment: assessService(evidence, port) }),
  );
  const gap = gaps.find(({ assessment }) => verdictOf(assessment) === 'failing');
  if (!gap || !(isExposed || MISTAKES.includes(gap.assessment.reason))) return undefined;
  const { reason, since } = gap.assessment;
  const isDown = gaps.every(({ assessment }) => assessment.serving === 'none');
  // Charts often declare ports that only some configurations use.
  if (!isDown && !isExposed) return undefined;
  const others = await survey.otherPodsOf(entry);
  const { says, remedy } = explainEndpointsGap({ reason, service, port: gap.port, selected: evidence.pods, others });
  const subject = isDown ? 'The Service' : `The Service's port ${gap.port?.port}`;
  const isAboutPods = ABOUT_PODS.includes(reason);
  return {
    reason: isExposed && isDown ? 'ServiceDown' : 'ServiceWithoutEndpoints',
    sinceMs: since ? parseTime(since) : await survey.lastChangeMsOf(entry),
    graceMs: GRACE_MS,
    cause: `${subject} can reach no pod: ${reason === 'PodsNotCreated' ? 'its pods cannot be created' : says}.`,
    advice: isAboutPods ? 'Fix the problem of its pods or their workload.' : asSentence(remedy),
    ...(reason === 'NoPodReady' && { command: remedy }),
    unless: async (lookup, _, nowMs) => reason === 'NoPodMatches' && isBeingDeployed(service, lookup, nowMs),
  };
}

/** `stack deploy` creates all Services first, and each workload once its dependencies are ready. */
async function isBeingDeployed(service: Service, lookup: Lookup, nowMs: number): Promise<boolean> {
  const stack = stackOf(service);
  if (!stack) return false;
  const lease = await lookup('leases.coordination.k8s.io', keyOf(service.metadata.namespace, lockName(stack)));
  return nowMs - parseTime(lease?.['spec']?.renewTime ?? '') < LOCK_AGE_MAX_MS;
}

/** Operators keep Services for roles that no pod has at present, and headless ones also serve to discover pods. */
function mayLackEndpoints(service: Service, isExposed: boolean): boolean {
  const hasController = controllerOf(service) !== undefined;
  if (!isExposed) return hasController || service.spec?.clusterIP === 'None';
  return hasController && Object.keys(service.spec?.selector ?? {}).length === 0;
}
