/** Checks that autoscalers have scaled their targets as the pods' usage requires, and report this in their status. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { aimPercent, scaledTargets } from './scaler-user.js';

type All = (type: string) => readonly KubeObject[];

export function* autoscalerProblems(all: All): Iterable<string> {
  for (const autoscaler of all('horizontalpodautoscalers.autoscaling')) {
    const { namespace, name } = autoscaler.metadata;
    const ofNamespace = (type: string) => all(type).filter(({ metadata }) => metadata.namespace === namespace);
    const { type } = scaledTargets.find((one) => one.name === name)!;
    const target = ofNamespace(type).find(({ metadata }) => metadata.name === name);
    const pods = ofNamespace('pods').filter(({ metadata }) => metadata.labels?.['app'] === name);
    const problem = problemOf(autoscaler, target, pods);
    if (problem) yield `autoscaler ${namespace}/${name}: ${problem}`;
  }
}

function problemOf({ spec, status }: KubeObject, target: KubeObject | undefined, pods: readonly KubeObject[]) {
  const unlessSaid = (reason: string) =>
    status?.conditions?.some((one: { reason: string }) => one.reason === reason) ? undefined : `doesn't say ${reason}`;
  if (!target) return unlessSaid('FailedGetScale');
  const { replicas } = target['spec'];
  if (replicas === 0) return unlessSaid('ScalingDisabled');
  const { minReplicas, maxReplicas, metrics } = spec;
  if (replicas < minReplicas || replicas > maxReplicas)
    return `${replicas} is outside ${minReplicas} to ${maxReplicas}`;
  // An unscheduled pod has no usage metrics, which counts against scaling in either direction.
  if (pods.some((pod) => !pod['spec'].nodeName)) return undefined;
  const wanted = metrics[0].resource.target.averageUtilization === aimPercent.exceeded ? maxReplicas : minReplicas;
  if (replicas !== wanted) return `its target has ${replicas}, and usage asks for ${wanted}`;
  if (status?.desiredReplicas !== wanted) return `status says ${status?.desiredReplicas} of ${wanted}`;
  return undefined;
}
