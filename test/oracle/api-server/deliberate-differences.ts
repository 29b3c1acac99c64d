/** The one list of answers in which Troupe differs from kube-apiserver on purpose. Any other difference is a fault. */
import { isDeepStrictEqual } from 'node:util';
import { alphaFields } from '../../../tools/openapi/alpha-fields.js';
import type { Json } from './api-client.js';
import type { Difference } from './compare.js';
import { unsupportedFieldWarnings } from '../../../schemas/kinds/pod/pod-unsupported-fields.js';

export interface DeliberateDifference {
  /** The two cells of its row in docs/reference/differences-from-kubernetes.md. */
  readonly difference: string;
  readonly reason: string;
  readonly matches: (difference: Difference) => boolean;
  /** The servers' objects differ from here on, so the rest of the sequence is not compared. */
  readonly endsSequence?: true;
}

const ALPHA_FIELDS = new Set([...Object.values(alphaFields).flat(), 'stopSignal']);

const isDecision = ({ aspect, kubernetes, troupe }: Difference, theirs: readonly number[], ours: readonly number[]) =>
  aspect === 'decision' && theirs.includes(kubernetes) && ours.includes(troupe);

const isOwnWarning = ({ aspect, troupe, subject }: Difference, pattern: RegExp): boolean =>
  aspect === 'warning' && troupe && pattern.test(subject);

/** The names in the path of a field, without the keys of list items. */
const namesIn = (path: string): string[] => path.replaceAll(/\.k:\{[^}]*\}|\[[^\]]*\]/g, '').split('.');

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

const wasSent = (difference: Difference, name: string | undefined, passes: (value: Json) => boolean): boolean =>
  name !== undefined && sentSoFar(difference).some((sent) => hasField(sent, name, passes));

function isAboutEmptyValue(difference: Difference): boolean {
  const { aspect, subject, kubernetes, troupe } = difference;
  if (aspect === 'object') return kubernetes === null && Array.isArray(troupe) && troupe.length === 0;
  const immutable = /: (\w+): Forbidden: field is immutable when `immutable` is set$/.exec(subject)?.[1];
  if (isDecision(difference, [422], [200])) return wasSent(difference, immutable, isEmpty);
  return isAboutOwnersOf(difference, (names) => wasSent(difference, names.at(-1), containsEmpty));
}

function isAboutNamelessSecret(difference: Difference): boolean {
  const { aspect, sequence, kubernetes } = difference;
  const hasNameless = (secrets: Json) =>
    Object.values(secrets ?? {}).some((secret: Json) => secret?.name === undefined || secret.name === '');
  const isAboutOwners = aspect === 'managedFields' || (aspect === 'decision' && kubernetes === 500);
  return sequence.kind === 'ServiceAccount' && isAboutOwners && wasSent(difference, 'secrets', hasNameless);
}

/** The warning is one that the table behind pod-fields.md gives for the object's pod spec. */
function isAboutUnsupportedField({ aspect, troupe, subject, answers }: Difference): boolean {
  const { object } = answers.troupe;
  if (aspect !== 'warning' || !troupe || !object) return false;
  const pod = object.template ?? (object.spec?.jobTemplate ?? object).spec?.template ?? object;
  return unsupportedFieldWarnings(pod).some((warning) => subject.endsWith(warning));
}

/** Kubernetes' lead in generations is the same as before, or has grown by one with a change of only the annotations. */
function isAboutAnnotatedDeployment({ subject, sequence, answers, before }: Difference): boolean {
  if (sequence.kind !== 'Deployment' || subject !== '.metadata.generation' || !before) return false;
  const [now, earlier] = [answers, before].map(({ kubernetes, troupe }) => ({
    lead: kubernetes.object.metadata.generation - troupe.object.metadata.generation,
    annotations: kubernetes.object.metadata.annotations,
    spec: { ...kubernetes.object.spec, replicas: undefined }, // A write to `scale` may lie between them.
  }));
  const isAnnotated = !isDeepStrictEqual(now!.annotations, earlier!.annotations) && isDeepStrictEqual(now!.spec, earlier!.spec);
  return now!.lead === earlier!.lead || (isAnnotated && now!.lead === earlier!.lead + 1);
}

export const deliberateDifferences: readonly DeliberateDifference[] = [
  {
    difference:
      'A malformed apply, strategic merge patch or Binding, and a create with a `resourceVersion`, get 400 instead of 500',
    reason: 'The mistake is in the request, and clients retry a 500',
    matches: (one) =>
      isDecision(one, [500], [400]) &&
      /^(failed to create typed patch object|map: .* does not contain declared merge key|target\.\w+: |resourceVersion should not be set)/.test(
        one.subject,
      ),
  },
  {
    difference:
      'An update that changes nothing keeps the `resourceVersion` of a built-in object. Kubernetes sometimes raises it',
    reason: 'Watchers are not woken for nothing',
    matches: ({ aspect, kubernetes, sequence }) => aspect === 'write' && kubernetes && sequence.kind !== 'Widget',
  },
  {
    difference:
      'An empty list or map is never a change from an absent one, so it changes no owner. `rules: []` is returned as sent, not as `null`',
    reason: 'They mean the same, and applying a manifest again causes no conflict',
    matches: isAboutEmptyValue,
  },
  {
    difference:
      'An alpha field is dropped with a warning, and gets no owner unless it is applied. Kubernetes drops it silently',
    reason: 'No setting is ignored silently',
    matches: (one) =>
      isOwnWarning(one, /: this alpha field is not stored, so /) ||
      isAboutOwnersOf(one, (names) => names.some((name) => ALPHA_FIELDS.has(name))),
  },
  {
    difference:
      'A [pod field](pod-fields.md) that nodes do not support, an Ingress without a controller and a NetworkPolicy that is not enforced get a warning',
    reason: 'No setting is ignored silently',
    matches: (one) =>
      isOwnWarning(one, /^no controller serves this Ingress|^network policies are not enforced on/) ||
      isAboutUnsupportedField(one),
  },
  {
    difference: 'The response to a review, such as a TokenReview, has no `managedFields`',
    reason: 'A review is not stored, so its fields have no owners',
    matches: ({ aspect, kubernetes, sequence }) =>
      aspect === 'managedFields' && kubernetes && sequence.kind.endsWith('Review'),
  },
  {
    difference:
      "An update must keep `generateName` valid for the object's kind. Kubernetes checks this only for some kinds",
    reason: 'The object could not be created again from a backup',
    matches: (one) =>
      isDecision(one, [200], [422]) && /is invalid: metadata\.generateName: Invalid value/.test(one.subject),
  },
  {
    difference:
      'Field ownership keeps working for a ServiceAccount that lists a Secret without a name. Kubernetes stops tracking it, and fails every apply with 500',
    reason: 'An apply can correct the mistake',
    matches: isAboutNamelessSecret,
    endsSequence: true,
  },
  {
    difference: "A change of only a Deployment's annotations does not raise its `generation`",
    reason: 'It is no change of the spec, as for every other kind. The controller still copies annotations to the ReplicaSet',
    matches: isAboutAnnotatedDeployment,
  },
  {
    difference: "A DeviceTaintRule's generated `timeAdded` has no owner, and neither has a Namespace's finalizer `kubernetes` unless it is applied",
    reason: 'The server sets them, so they cause no conflict',
    matches: (one) =>
      (one.sequence.kind === 'DeviceTaintRule' && isAboutOwnersOf(one, (names) => names.at(-1) === 'timeAdded')) ||
      (one.sequence.kind === 'Namespace' && isAboutOwnersOf(one, (names) => names.slice(1).join('.') === 'spec.finalizers')),
  },
  {
    difference: "The deletion of a CRD honors `Foreground` and `Orphan`, with their finalizers. Kubernetes ignores both",
    reason: 'Objects that you asked to keep are not deleted',
    matches: ({ sequence, step, subject, troupe }) =>
      sequence.kind === 'CustomResourceDefinition' &&
      step.method === 'DELETE' &&
      /^\.metadata\.finalizers\.\d$/.test(subject) &&
      ['foregroundDeletion', 'orphan'].includes(troupe),
  },
];
