/** A Job's pod template is immutable, except for a few fields while the Job is suspended and has no pods. */
import type { IContainer, IPodTemplateSpec } from '../../api/core-v1.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { conditionOf } from '../../meta/conditions.js';
import { IMMUTABLE, invalid } from '../../meta/field-errors.js';
import type { Input, JobInput } from '../input.js';
import type { Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

/** Copies the scheduling fields, which a queue controller may change while the Job is suspended. */
function withPlacementOf(old: Input<IPodTemplateSpec>, next: Input<IPodTemplateSpec>): Input<IPodTemplateSpec> {
  const { nodeSelector, tolerations, schedulingGates, affinity } = next.spec ?? {};
  const { nodeAffinity: _, ...others } = old.spec?.affinity ?? {};
  const masked = affinity?.nodeAffinity ? { ...others, nodeAffinity: affinity.nodeAffinity } : others;
  const isAbsent = !affinity && Object.keys(masked).length === 0;
  const metadata = { ...old.metadata, annotations: next.metadata?.annotations, labels: next.metadata?.labels };
  const spec = {
    ...old.spec,
    nodeSelector,
    tolerations,
    schedulingGates,
    affinity: isAbsent ? undefined : masked,
  };
  return { ...old, metadata, spec };
}

function withResourcesOf(
  old: readonly Input<IContainer>[] = [],
  next: readonly Input<IContainer>[] = [],
): readonly Input<IContainer>[] {
  if (old.length !== next.length) return old;
  return old.map((container, i) =>
    container.name === next[i]!.name ? { ...container, resources: next[i]!.resources } : container,
  );
}

/** `path` is that of the JobSpec. */
export function checkJobTemplateUpdate(errors: Errors, path: Path, next: JobInput, previous: JobInput): void {
  const { template = {} } = next.spec;
  const { status = {}, spec } = previous;
  const hasStopped = !status.startTime || conditionOf(status.conditions, 'Suspended')?.status === 'True';
  const isWaiting = spec.suspend && !status.active && hasStopped;
  if (!isWaiting) {
    if (!deepEqual(template, spec.template)) errors.push(invalid(path.child('template'), template, IMMUTABLE));
    return;
  }
  const old = withPlacementOf(spec.template ?? {}, template).spec ?? {};
  const containers = withResourcesOf(old.containers, template.spec?.containers);
  const initContainers = old.initContainers && withResourcesOf(old.initContainers, template.spec?.initContainers);
  if (deepEqual(template.spec, { ...old, containers, initContainers })) return;
  errors.push(invalid(path.child('template.spec'), template.spec, IMMUTABLE));
}
