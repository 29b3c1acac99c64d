/** `stack stop`, `start` and `restart`. They act on what is deployed, and apply no change of the file. */
import { ignoring } from '../../client/server-error.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import {
  dependencyNamesOf,
  isFinishedJob,
  isStopped,
  restartPatch,
  serviceNameOf,
  startGroups,
  startPatch,
  stopPatch,
} from '../../schemas/stacks/service-actions.js';
import { runsOnce } from '../../schemas/stacks/pod-settings.js';
import type { Manifest } from '../convert/conversion.js';
import { awaitedServices } from '../convert/run-mode.js';
import { isDistributed } from '../deploy/claim-support.js';
import type { Docker } from '../deploy/docker-command.js';
import { ImageVolumes } from '../deploy/image-volumes.js';
import type { ServicePlan } from '../deploy/plan.js';
import type { Step } from '../deploy/plan-step.js';
import { Rollout } from '../deploy/rollout.js';
import { explainFailure } from '../deploy/rollout-failure.js';
import { warnOfScaledDown } from '../deploy/scaled-down.js';
import { ServiceObserver } from '../deploy/service-observer.js';
import { type StackApi, WORKLOAD_KINDS } from '../deploy/stack-api.js';
import { type Reporter, StackError } from '../deploy/stack-error.js';
import { hasCondition, selectorOf, serviceOf } from '../deploy/stack-objects.js';
import { findUnclaimedData } from '../deploy/unclaimed-data.js';
import { WatchedObjects } from '../deploy/watched-objects.js';
import type { Project } from '../project.js';

export interface ControlRequest {
  readonly action: 'stop' | 'start' | 'restart';
  readonly stack: string;
  /** All of the stack's. */
  readonly workloads: readonly KubeObject[];
  /** Empty for all. */
  readonly services: readonly string[];
  /** The stack's file, if it is at hand. Only it has the options of `depends_on`. */
  readonly project: Project | undefined;
  /** The file's services whose profiles are not enabled. */
  readonly disabled?: readonly string[];
  readonly timeoutMs: number;
}

interface Context {
  readonly api: StackApi;
  readonly watched: WatchedObjects;
  readonly reporter: Reporter;
  readonly deadlineMs: number;
}

/** Returns once the services are stopped or ready. Throws StackError if one fails, or would lose data. */
export async function controlServices(
  api: StackApi,
  request: ControlRequest,
  { docker, reporter }: { readonly docker: Docker; readonly reporter: Reporter },
): Promise<void> {
  const { action, stack, project } = request;
  let chosen = chooseWorkloads(request);
  const skipped = request.workloads.filter((one) => staysDown(request, one));
  for (const one of skipped)
    reporter.progress(`${serviceNameOf(one)}: not started, because its profile is not enabled`);
  using watched = new WatchedObjects(api);
  const context = { api, watched, reporter, deadlineMs: performance.now() + request.timeoutMs };
  const [namespace] = await Promise.all([
    api.find('Namespace', api.namespace!).catch(ignoring(403)),
    ...([...WORKLOAD_KINDS, 'ReplicaSet', 'Pod'] as const).map((kind) => watched.watch(kind, selectorOf(stack))),
    watched.watch('Event'),
  ]);
  if (action !== 'start') {
    if (!isDistributed(namespace)) await checkData(context, request, chosen);
    // A Job's template cannot change, so it restarts by a stop and a start.
    const stopOne = async (one: KubeObject) => (action === 'stop' || one.kind === 'Job' ? stop(context, one) : one);
    const groups = startGroups(chosen).toReversed();
    chosen = [];
    for (const group of groups) chosen.unshift(...(await Promise.all(group.map(stopOne))));
  }
  if (action === 'stop') return;
  const ordered = startGroups(chosen).flat();
  warnOfScaledDown(ordered, reporter);
  const names = ordered.map(serviceNameOf);
  const plans = ordered.map((workload, index) => planStart(request, workload, names.slice(0, index)));
  const settingsOf = (one: KubeObject) =>
    project?.services[serviceNameOf(one)] ?? (runsOnce(one) ? {} : { restart: 'always' });
  const services = Object.fromEntries(ordered.map((one) => [serviceNameOf(one), settingsOf(one)]));
  const observer = new ServiceObserver(watched, { name: stack, services }, docker, isDistributed(namespace));
  const result = await new Rollout(plans, { ...context, observer, detach: false }).run();
  if (result.outcome !== 'done') throw await explainFailure(api, stack, names, result);
}

/** Profiles often hold tools, such as one that resets a database. */
const staysDown = ({ action, services, disabled = [] }: ControlRequest, workload: KubeObject): boolean =>
  action !== 'stop' &&
  services.length === 0 &&
  disabled.includes(serviceNameOf(workload)) &&
  (isStopped(workload) || isFinishedJob(workload));

/** As in Compose, `start` adds dependencies, and `restart` adds dependents that have `restart: true`. */
function chooseWorkloads(request: ControlRequest): KubeObject[] {
  const { action, services, project } = request;
  const workloads = request.workloads.filter((one) => !staysDown(request, one));
  const names = new Set(services.length > 0 ? services : workloads.map(serviceNameOf));
  for (const name of names) {
    for (const workload of workloads) {
      const own = serviceNameOf(workload);
      if (action === 'start' && own === name) for (const needed of dependencyNamesOf(workload)) names.add(needed);
      if (action === 'restart' && project?.services[own]?.depends_on?.[name]?.restart) names.add(own);
    }
  }
  // A script that has completed may reset a database, so it runs again only if it is named.
  return workloads.filter((one) =>
    hasCondition(one, 'Complete') ? services.includes(serviceNameOf(one)) : names.has(serviceNameOf(one)),
  );
}

/** Throws StackError if a node would delete VOLUME paths without a claim with the pods. */
async function checkData(
  { api, watched, reporter, deadlineMs }: Context,
  { action, stack }: ControlRequest,
  workloads: readonly KubeObject[],
): Promise<void> {
  const images = new ImageVolumes();
  images.readRecords(workloads);
  await images.inspectOnNodes(api, workloads, deadlineMs, reporter);
  const withoutClaims = async () => ({ canCreate: false, canMove: false });
  const unclaimed = await findUnclaimedData(api, workloads, watched.list<Pod>('Pod'), images, withoutClaims);
  const losses = unclaimed.flatMap(({ obstacle }) => obstacle ?? []);
  if (losses.length > 0)
    throw new StackError(`cannot ${action} stack ${stack} and keep its data; nothing was changed`, losses);
}

async function stop({ api, watched, reporter, deadlineMs }: Context, workload: KubeObject): Promise<KubeObject> {
  const name = serviceNameOf(workload);
  const stopped = await api.patch(workload, stopPatch(workload));
  const isActive = (pod: Pod) => serviceOf(pod) === name && !isTerminalPhase(pod.status?.phase);
  while (watched.list<Pod>('Pod').some(isActive)) {
    if (performance.now() > deadlineMs)
      throw new Error(`timed out while service ${name} was stopping: check that its node is up`);
    await watched.changed(250);
  }
  reporter.progress(`${name}: stopped`);
  return stopped;
}

/** Waits only for `earlier` services, which ends any cycle. */
function planStart({ action, project }: ControlRequest, live: KubeObject, earlier: readonly string[]): ServicePlan {
  const name = serviceNameOf(live);
  const patch = action === 'start' ? startPatch(live) : restartPatch(live, new Date().toISOString());
  const object = manifestOf(live);
  const change = patch ? 'update' : 'keep';
  const workloadStep: Step = { object, live, patch, action: isFinishedJob(live) ? 'rerun' : change };
  const dependsOn = dependencyNamesOf(live)
    .filter((service) => earlier.includes(service))
    .map((service) => {
      const { condition = 'service_healthy', required = true } = project?.services[name]?.depends_on?.[service] ?? {};
      return { service, condition, required, restart: false };
    });
  const mustComplete = live.kind === 'Job' && project !== undefined && awaitedServices(project).has(name);
  return { name, workload: object, workloadStep, dependsOn, mustComplete, objects: [], steps: [], ports: [] };
}

/** Without what the server has generated, so that a Job can be created again. */
function manifestOf({ kind, metadata: { name, labels = {}, annotations }, spec }: KubeObject): Manifest {
  const metadata = { name, labels, annotations };
  if (kind !== 'Job') return { apiVersion: 'apps/v1', kind, metadata, spec };
  const own = Object.entries(spec.template.metadata.labels).filter(([key]) => !/(^|\/)controller-uid$/.test(key));
  const template = { ...spec.template, metadata: { ...spec.template.metadata, labels: Object.fromEntries(own) } };
  return { apiVersion: 'batch/v1', kind, metadata, spec: { ...spec, selector: undefined, suspend: false, template } };
}
