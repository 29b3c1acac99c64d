/** The one list of answers in which Troupe differs from kube-apiserver on purpose. Any other difference is a fault. */
import type { Difference } from './compare.js';
import {
  isAboutAlphaField,
  isAboutAnnotatedDeployment,
  isAboutAutoscalerAnnotation,
  isAboutEmptyValue,
  isAboutGeneratedField,
  isAboutNamelessApply,
  isAboutNamelessSecret,
  isAboutPodDeletedAtOnce,
  isAboutScaledReplicas,
  isAboutUnsupportedField,
  isDecision,
  isOwnWarning,
  wasSent,
} from './recognize-differences.js';

export interface DeliberateDifference {
  /** The two cells of its row in docs/reference/differences-from-kubernetes.md. */
  readonly difference: string;
  readonly reason: string;
  readonly matches: (difference: Difference) => boolean;
  /** The servers' objects differ from here on, so the rest of the sequence is not compared. */
  readonly endsSequence?: true;
}

const OWN_WARNINGS =
  /^(spec\.dataSource(Ref)? is ignored|no controller serves this Ingress|network policies are not enforced on|CNI plug-ins are never called|this binding has no effect on anonymous clients|the CRD \S+ comes with Troupe)/;

export const deliberateDifferences: readonly DeliberateDifference[] = [
  {
    difference:
      'A malformed apply, strategic merge patch or Binding, and a create with a `resourceVersion`, get 400 or 422 instead of 500',
    reason: 'The mistake is in the request, and clients retry a 500',
    matches: (one) =>
      isDecision(one, [500], one.subject.startsWith('failed to create typed patch object') ? [400, 422] : [400]) &&
      /^(failed to create typed patch object|map: .* does not contain declared merge key|\[?target\.\w+: |resourceVersion should not be set)/.test(
        one.subject,
      ),
  },
  {
    difference:
      'An update that changes nothing keeps the `resourceVersion` of an object that needs no migration. Kubernetes sometimes raises it',
    reason: 'Watchers are not woken for nothing',
    matches: ({ aspect, kubernetes, sequence, step }) =>
      aspect === 'write' && kubernetes && (sequence.kind !== 'Widget' || step.subresource === 'scale'),
  },
  {
    difference:
      'An empty list or map is never a change from an absent one, so it changes no owner and no `generation`. `rules: []` is returned as sent, and an EndpointSlice without endpoints has `[]`, instead of `null`',
    reason:
      'They mean the same. Applying a manifest again causes no conflict, and older Python clients can list EndpointSlices',
    matches: isAboutEmptyValue,
  },
  {
    difference:
      'An alpha field is dropped with a warning, raises no `generation`, and gets no owner unless it is applied. Kubernetes drops it silently',
    reason: 'No setting is ignored silently',
    matches: isAboutAlphaField,
  },
  {
    difference:
      'These get a warning: an unsupported [pod field](#unsupported-pod-fields), an ignored `dataSource`, an Ingress without a controller, a NetworkPolicy that is not enforced, a CNI plugin that is not called, a binding that anonymous clients cannot use, and a write to a [bundled CRD](clients.md#bundled-crds)',
    reason: 'No setting is ignored silently',
    matches: (one) => isOwnWarning(one, OWN_WARNINGS) || isAboutUnsupportedField(one),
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
    difference:
      "A change of only a Deployment's annotations neither raises its `generation` nor repeats the warnings about its template",
    reason:
      'It is no change of the spec, as for every other kind. The controller still copies annotations to the ReplicaSet',
    matches: isAboutAnnotatedDeployment,
  },
  {
    difference:
      "A DeviceTaintRule's generated `timeAdded` has no owner, and neither has a Namespace's finalizer `kubernetes` unless it is applied",
    reason: 'The server sets them, so they cause no conflict',
    matches: isAboutGeneratedField,
  },
  {
    difference:
      'The deletion of a CRD honors `Foreground` and `Orphan`, with their finalizers. Kubernetes ignores both',
    reason: 'Objects that you asked to keep are not deleted',
    matches: ({ sequence, step, subject, troupe }) =>
      sequence.kind === 'CustomResourceDefinition' &&
      step.method === 'DELETE' &&
      /^\.metadata\.finalizers\.\d$/.test(subject) &&
      ['foregroundDeletion', 'orphan'].includes(troupe),
  },
  {
    difference:
      '`replicas` keeps its owner after a write to `scale`. Kubernetes forgets the owner when you scale to zero or to the same number',
    reason: 'An apply reports the conflict instead of undoing the scaling',
    matches: isAboutScaledReplicas,
  },
  {
    difference:
      'A pod that is deleted at once, such as one without a node, is returned as it was. Kubernetes first sets its `deletionTimestamp`',
    reason: 'The deletion takes one write instead of two',
    matches: isAboutPodDeletedAtOnce,
  },
  {
    difference:
      'The JSON in the annotations of an autoscaling/v1 HorizontalPodAutoscaler omits unset fields and has another order, and a status write does not own them',
    reason: 'They only carry fields of v2, and decode to the same values',
    matches: isAboutAutoscalerAnnotation,
  },
  {
    difference: 'An apply without a name takes it from the URL also when it creates the object',
    reason: 'Kubernetes accepts the same request once the object exists',
    matches: isAboutNamelessApply,
  },
  {
    difference:
      "A pod's `schedulingGroup` is stored, with a warning, and is as immutable as other fields. Kubernetes drops it by default",
    reason: 'Earlier versions stored it, and dropping it would roll workloads out',
    matches: (one) =>
      /\.schedulingGroup\b|SchedulingGroup: /.test(one.subject) ||
      (isDecision(one, [200], [422]) &&
        one.subject.includes('spec.template: Invalid value') &&
        wasSent(one, 'schedulingGroup', Boolean)),
    endsSequence: true,
  },
  {
    difference: 'A CRD whose schema has `items: true` is refused. Kubernetes drops the value',
    reason: 'No setting is ignored silently',
    matches: (one) =>
      isDecision(one, [200, 201], [422]) &&
      one.subject.includes('.items.') &&
      wasSent(one, 'items', (items) => items === true),
  },
  {
    difference:
      'An update of a ReplicationController gets the warnings about its new template. Kubernetes gives those about the old one',
    reason: 'The warnings are about what you sent',
    matches: ({ aspect, sequence, before, subject }) =>
      aspect === 'warning' &&
      sequence.kind === 'ReplicationController' &&
      before !== undefined &&
      /^(spec\.template\.|volume ")/.test(subject),
  },
  {
    difference:
      'A Job without labels gets only the labels that you gave its template if a mutating webhook matches it. Kubernetes adds the generated ones unless the webhook patches the Job',
    reason:
      "The Job's labels do not depend on the webhook's answer. Its pods and its selector always have the generated ones",
    matches: ({ sequence, subject, troupe }) =>
      sequence.kind === 'Job' &&
      sequence.hasWebhook &&
      troupe === undefined &&
      sequence.steps.some(({ body }) => !body?.metadata?.labels && body?.spec?.template?.metadata?.labels) &&
      /^\.metadata\.labels\.(batch\.kubernetes\.io\/)?(controller-uid|job-name)$/.test(subject),
  },
  {
    difference:
      'An invalid object gets no warning about AppArmor annotations, and an invalid patch none about unknown fields',
    reason: 'You get them once the object is valid',
    matches: ({ aspect, kubernetes, answers, subject }) =>
      aspect === 'warning' &&
      kubernetes &&
      answers.troupe.status === 422 &&
      /"appArmorProfile"|^unknown field /.test(subject),
  },
  {
    difference:
      'Creating a [bundled CRD](clients.md#bundled-crds) that is already installed takes it over, so its `generation` continues',
    reason: 'Its objects are kept',
    matches: ({ subject, answers }) =>
      subject === '.metadata.generation' &&
      answers.troupe.warnings.some((warning) => warning.includes(' comes with Troupe')),
  },
];
