/** Reads pod templates, and the prediction that `apply` attaches to a changed one. */
import type { Container, KubeObject, PodTemplateSpec } from '../../../schemas/meta/object.js';

/** What the whole manifest tells about the pods of a new template. The copy lacks the fields to work it out. */
export interface Prediction {
  /** Why the pods do not work. With `isReadyAtFirst`, they pass for ready long enough for a rollout to go on. */
  readonly failure?: { readonly cause: string; readonly isReadyAtFirst: boolean } | undefined;
  /** The undeclared ports on which the pods still listen, as `8080/TCP`. */
  readonly openPorts: readonly string[];
  /** The ports on which they do not listen, whatever they declare. */
  readonly closedPorts: readonly string[];
}

export const PREDICTION = 'troupe-rehearsal/prediction';

/** A pod is its own template. */
export function templateOf(object: KubeObject | undefined): PodTemplateSpec | undefined {
  if (object?.kind === 'Pod') return object as PodTemplateSpec;
  return object?.kind === 'CronJob' ? object['spec']?.jobTemplate?.spec?.template : object?.['spec']?.template;
}

/** A pod that the object's template would give, as far as its metadata goes. */
export function nextPodOf(object: KubeObject | undefined): KubeObject {
  const template = templateOf(object);
  return { ...template, metadata: { ...template?.metadata, namespace: object?.metadata.namespace } } as KubeObject;
}

export const containersOf = (template: PodTemplateSpec | undefined): Container[] => [
  ...(template?.spec?.containers ?? []),
  ...(template?.spec?.initContainers ?? []),
];

export const portId = (port: number, protocol = 'TCP'): string => `${port}/${protocol}`;

export const declaredPortsOf = (template: PodTemplateSpec | undefined): string[] =>
  containersOf(template)
    .flatMap(({ ports }) => ports ?? [])
    .map(({ containerPort, protocol }) => portId(containerPort, protocol));

export function predictionOf(template: PodTemplateSpec | undefined): Prediction | undefined {
  const text = template?.metadata?.annotations?.[PREDICTION];
  return text === undefined ? undefined : (JSON.parse(text) as Prediction);
}
