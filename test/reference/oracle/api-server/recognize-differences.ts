/** The conditions of those deliberate differences that take more than a line. */
import { isDeepStrictEqual } from 'node:util';
import { unsupportedFieldWarnings } from '../../../../schemas/kinds/pod/pod-unsupported-fields.js';
import { alphaFields } from '../../../../tools/openapi/alpha-fields.js';
import { APPLY_PATCH, type Json } from './api-client.js';
import type { Difference } from './compare.js';
import { LAST_APPLIED } from './sequence.js';

const ALPHA_FIELDS = new Set([...Object.values(alphaFields).flat(), 'stopSignal']);

export const isDecision = (
  { aspect, kubernetes, troupe }: Difference,
  theirs: readonly number[],
  ours: readonly number[],
) => aspect === 'decision' && theirs.includes(kubernetes) && ours.includes(troupe);

export const isOwnWarning = ({ aspect, troupe, subject }: Difference, pattern: RegExp): boolean =>
  aspect === 'warning' && troupe && pattern.test(subject);

/** The names in the path of a field, without the keys of list items. */
const namesIn = (path: string): string[] =>
  path
    .replaceAll(/\.k:\{[^}]*\}|\.v:"[^"]*"|\[[^\]]*\]/g, '')
    .split(' ')
    .at(-1)!
    .split('.');

/** Whether the difference is about who owns some fields, or about a conflict that follows from that, and all pass. */
function isAboutOwnersOf(difference: Difference, passes: (names: readonly string[]) => boolean): boolean {
  const { aspect, subject, answers } = difference;
  if (aspect === 'managedFields' || aspect === 'conflict') return passes(namesIn(subject));
  if (aspect !== 'decision') return false;
  const conflicts = [answers.kubernetes, answers.troupe].flatMap((answer) => answer.conflicts ?? []);
  return conflicts.length > 0 && conflicts.every((field) => passes(namesIn(field)));
}

/** The bodies and edits of the sequence up to the difference. An edit is an object with only its field. */
function sentSoFar({ sequence: { steps }, step }: Difference): Json[] {
  const nest = (path: readonly unknown[], value: Json) =>
    path.reduceRight((inner, key) => ({ [String(key)]: inner }), value);
  return steps.slice(0, steps.indexOf(step) + 1).flatMap(({ body, edits = [] }) => {
    if (Array.isArray(body)) return body.map(({ path, value }) => nest(path.split('/').slice(1), value));
    return [body, ...edits.map(({ path, value }) => nest(path, value))];
  });
}

/** Whether `value` has a field `name` for which `passes` is true. */
function hasField(value: Json, name: string | undefined, passes: (inner: Json) => boolean): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(
    ([key, inner]) => (key === (name ?? key) && passes(inner)) || hasField(inner, name, passes),
  );
}

const isEmpty = (value: Json): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;
const containsEmpty = (value: Json): boolean => isEmpty(value) || hasField(value, undefined, isEmpty);

export const wasSent = (difference: Difference, name: string | undefined, passes: (value: Json) => boolean): boolean =>
  name !== undefined && sentSoFar(difference).some((sent) => hasField(sent, name, passes));

export function isAboutEmptyValue(difference: Difference): boolean {
  const { aspect, subject, kubernetes, troupe } = difference;
  if (subject === '.metadata.generation')
    return (
      difference.sequence.kind !== 'Deployment' &&
      isGenerationAhead(
        difference,
        containsEmpty(sentSoFar(difference)) || wasSent(difference, 'caBundle', (bytes) => bytes === ''),
      )
    );
  if (aspect === 'write') return kubernetes && wasSent(difference, 'ownerReferences', isEmpty);
  if (aspect === 'object') return kubernetes === null && Array.isArray(troupe) && troupe.length === 0;
  const immutable = /: (\w+): Forbidden: field is immutable when `immutable` is set$/.exec(subject)?.[1];
  if (isDecision(difference, [422], [200])) return wasSent(difference, immutable, isEmpty);
  return isAboutOwnersOf(difference, (names) => wasSent(difference, names.at(-1), containsEmpty));
}

export function isAboutNamelessSecret(difference: Difference): boolean {
  const { aspect, sequence, kubernetes } = difference;
  const hasNameless = (secrets: Json) =>
    Object.values(secrets ?? {}).some((secret: Json) => secret?.name === undefined || secret.name === '');
  const isAboutOwners = aspect === 'managedFields' || (aspect === 'decision' && kubernetes === 500);
  return sequence.kind === 'ServiceAccount' && isAboutOwners && wasSent(difference, 'secrets', hasNameless);
}

/** The warning is one that the table behind pod-fields.md gives for the object's pod spec. */
export function isAboutUnsupportedField({ aspect, troupe, subject, answers }: Difference): boolean {
  const { object } = answers.troupe;
  if (aspect !== 'warning' || !troupe || !object) return false;
  const pod = object.template ?? (object.spec?.jobTemplate ?? object).spec?.template ?? object;
  return unsupportedFieldWarnings(pod).some((warning) => subject.endsWith(warning));
}

function contentOf(object: Json): Json {
  const { metadata: _metadata, status: _status, ...content } = object;
  return { ...content, spec: { ...content.spec, replicas: 0 } };
}

/** Whether Kubernetes shows the same spec as before. A write to `scale` may have changed the replicas in between. */
const hasSameSpec = ({ answers, before }: Difference): boolean =>
  before !== undefined &&
  answers.kubernetes.object !== undefined &&
  isDeepStrictEqual(contentOf(answers.kubernetes.object), contentOf(before.kubernetes.object));

/** Whether Kubernetes' generation is ahead as far as before, or by one more for `isCause` and without a change of the spec. */
function isGenerationAhead(difference: Difference, isCause: boolean): boolean {
  const { subject, answers, before } = difference;
  if (subject !== '.metadata.generation' || !before) return false;
  const [lead, earlier] = [answers, before].map(
    ({ kubernetes, troupe }) => kubernetes.object.metadata.generation - troupe.object.metadata.generation,
  );
  return lead === earlier || (isCause && lead === earlier! + 1 && hasSameSpec(difference));
}

export function isAboutAnnotatedDeployment(difference: Difference): boolean {
  const { aspect, kubernetes, subject, sequence, answers, before } = difference;
  if (sequence.kind !== 'Deployment') return false;
  if (aspect === 'warning') return kubernetes && subject.startsWith('spec.template.') && hasSameSpec(difference);
  const [now, earlier] = [answers, before].map((both) => both?.kubernetes.object?.metadata.annotations);
  return isGenerationAhead(difference, !isDeepStrictEqual(now, earlier));
}

export function isAboutScaledReplicas(difference: Difference): boolean {
  const { sequence, step, answers } = difference;
  const isScaled = sequence.steps
    .slice(0, sequence.steps.indexOf(step))
    .some(({ subresource }) => subresource === 'scale');
  const isOnlyOwnedHere = difference.aspect === 'decision' ? answers.troupe.status === 409 : difference.troupe;
  return (
    isScaled &&
    isOnlyOwnedHere &&
    isAboutOwnersOf(difference, (names) => /^spec\.(replicas|size)$/.test(names.slice(1).join('.')))
  );
}

export function isAboutPodDeletedAtOnce({ sequence, step, subject, answers }: Difference): boolean {
  if (sequence.kind !== 'Pod' || step.method !== 'DELETE' || !/^\.metadata\.(generation|deletion\w+)$/.test(subject))
    return false;
  const { finalizers, deletionGracePeriodSeconds } = answers.kubernetes.object.metadata;
  return deletionGracePeriodSeconds === 0 && !finalizers && !answers.troupe.object.metadata.deletionTimestamp;
}

export function isAboutAutoscalerAnnotation({ aspect, subject, kubernetes, troupe }: Difference): boolean {
  if (aspect === 'managedFields')
    return kubernetes && subject.includes(' /status .metadata.annotations.autoscaling.alpha.');
  if (!subject.startsWith('.metadata.annotations.autoscaling.alpha.kubernetes.io/') || !kubernetes || !troupe)
    return false;
  const parse = (text: string) =>
    JSON.parse(text, (_, value) => ([null, '', '0', 0].includes(value) ? undefined : value));
  return isDeepStrictEqual(parse(kubernetes), parse(troupe));
}

export function isAboutNamelessApply(difference: Difference): boolean {
  const { step, subject } = difference;
  if (step.contentType !== APPLY_PATCH || step.body.metadata?.name) return false;
  return (
    subject.endsWith(LAST_APPLIED) ||
    (isDecision(difference, [400], [201, 422]) && subject.includes('name must be provided'))
  );
}

export function isAboutAlphaField(difference: Difference): boolean {
  if (
    isGenerationAhead(
      difference,
      [...ALPHA_FIELDS].some((name) => wasSent(difference, name, Boolean)),
    )
  )
    return true;
  const isAlpha = (names: readonly string[]) =>
    names.some((name) => ALPHA_FIELDS.has(name)) ||
    (names.at(-1) === 'lifecycle' && wasSent(difference, 'stopSignal', Boolean));
  return isOwnWarning(difference, /: this alpha field is not stored, so /) || isAboutOwnersOf(difference, isAlpha);
}

export function isAboutGeneratedField(difference: Difference): boolean {
  const { aspect, sequence } = difference;
  if (sequence.kind === 'DeviceTaintRule') return isAboutOwnersOf(difference, (names) => names.at(-1) === 'timeAdded');
  if (sequence.kind !== 'Namespace') return false;
  if (aspect === 'write') return sentSoFar(difference).at(-1)?.spec?.finalizers !== undefined;
  return isAboutOwnersOf(difference, (names) => names.slice(1).join('.') === 'spec.finalizers');
}
