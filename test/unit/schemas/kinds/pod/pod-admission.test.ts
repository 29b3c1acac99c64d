import test from 'ava';
import { ForbiddenError } from '../../../../../schemas/errors.js';
import { admitPod } from '../../../../harness/stage/admit-pod.js';
import { aContainer, aPod, copyOf } from './a-pod.js';

const DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount';
const serviceAccount: any = { metadata: { name: 'default' }, imagePullSecrets: [{ name: 'registry' }] };
const high: any = { metadata: { name: 'high' }, value: 1000, preemptionPolicy: 'Never' };
const facts = { priorityClasses: [high], serviceAccount, suffix: 'abcde' };

test('a minimal pod gets a service account, a token mount in every container, tolerations and a priority', (t) => {
  const pod = aPod({ initContainers: [aContainer({ name: 'i' })] });
  admitPod(pod, facts);
  const mount = { name: 'kube-api-access-abcde', readOnly: true, mountPath: DIRECTORY };
  t.deepEqual(pod.spec.containers[0].volumeMounts, [mount]);
  t.deepEqual(pod.spec.initContainers[0].volumeMounts, [mount]);
  t.is(pod.spec.volumes[0].name, 'kube-api-access-abcde');
  t.is(pod.spec.volumes[0].projected.sources[0].serviceAccountToken.expirationSeconds, 3607);
  t.like(pod.spec, { serviceAccountName: 'default', priority: 0, preemptionPolicy: 'PreemptLowerPriority' });
  t.deepEqual(pod.spec.imagePullSecrets, [{ name: 'registry' }]);
  t.deepEqual(
    pod.spec.tolerations.map(({ key, tolerationSeconds }: any) => [key, tolerationSeconds]),
    [
      ['node.kubernetes.io/not-ready', 300],
      ['node.kubernetes.io/unreachable', 300],
    ],
  );
});

test('admission is idempotent and does not mutate objects shared with a template', (t) => {
  const containers = Object.freeze([Object.freeze(aContainer())]);
  const pod = aPod({ containers });
  admitPod(pod, facts);
  const once = copyOf(pod);
  admitPod(pod, { ...facts, suffix: 'other' });
  t.deepEqual(copyOf(pod), once);
  t.is(containers[0].volumeMounts, undefined);
});

test('automountServiceAccountToken of the service account applies unless the pod overrides it', (t) => {
  const unwanted = { ...serviceAccount, automountServiceAccountToken: false };
  const pod = aPod();
  admitPod(pod, { ...facts, serviceAccount: unwanted });
  t.is(pod.spec.volumes, undefined);
  const other = aPod({ automountServiceAccountToken: true });
  admitPod(other, { ...facts, serviceAccount: unwanted });
  t.is(other.spec.volumes.length, 1);
});

test('default tolerations are not added if the pod already tolerates those taints', (t) => {
  const tolerations = [{ operator: 'Exists' }];
  const pod = aPod({ tolerations });
  admitPod(pod, facts);
  t.deepEqual(pod.spec.tolerations, tolerations);
});

test('a PriorityClass sets priority and preemptionPolicy, and the global default also sets the name', (t) => {
  const pod = aPod({ priorityClassName: 'high' });
  admitPod(pod, facts);
  t.like(pod.spec, { priority: 1000, preemptionPolicy: 'Never' });
  const plain = aPod();
  admitPod(plain, {
    ...facts,
    priorityClasses: [high, { ...high, metadata: { name: 'std' }, value: 5, globalDefault: true }],
  });
  t.like(plain.spec, { priority: 5, priorityClassName: 'std' });
});

test('an unknown PriorityClass or service account, or a mismatched priority, is forbidden', (t) => {
  const refusal = (spec: object, known: object = facts) => {
    const error = t.throws(() => admitPod(aPod(spec), known as typeof facts), { instanceOf: ForbiddenError });
    return error?.message;
  };
  t.is(refusal({ priorityClassName: 'x' }), 'pods "p" is forbidden: no PriorityClass with name x was found');
  t.is(
    refusal({ priority: 7 }),
    'pods "p" is forbidden: the integer value of priority (7) must not be provided in pod spec; priority admission controller computed 0 from the given PriorityClass name',
  );
  t.is(
    refusal({ serviceAccountName: 'robot' }, { ...facts, serviceAccount: undefined }),
    'pods "p" is forbidden: error looking up service account default/robot: serviceaccount "robot" not found',
  );
});

const sandboxed: any = {
  metadata: { name: 'safe' },
  handler: 'runsc',
  overhead: { podFixed: { cpu: '250m', memory: '120Mi' } },
  scheduling: { nodeSelector: { sandbox: 'gvisor' }, tolerations: [{ key: 'sandbox', operator: 'Exists' }] },
};

test('a pod gets the overhead, node selector and tolerations of its RuntimeClass', (t) => {
  const own = { key: 'sandbox', operator: 'Equal', value: 'yes', effect: 'NoSchedule' };
  const pod = aPod({
    runtimeClassName: 'safe',
    nodeSelector: { disk: 'ssd' },
    tolerations: [own],
    overhead: { cpu: '0.25', memory: '120Mi' },
  });
  const known = { ...facts, runtimeClass: sandboxed };
  admitPod(pod, known);
  t.deepEqual(pod.spec.overhead, sandboxed.overhead.podFixed);
  t.deepEqual(pod.spec.nodeSelector, { disk: 'ssd', sandbox: 'gvisor' });
  t.deepEqual(
    pod.spec.tolerations.map(({ key, operator }: any) => `${key} ${operator}`),
    ['node.kubernetes.io/not-ready Exists', 'node.kubernetes.io/unreachable Exists', 'sandbox Exists'],
  );
  const once = copyOf(pod);
  admitPod(pod, known);
  t.deepEqual(copyOf(pod), once);
});

test('a pod whose RuntimeClass is missing or conflicts with it is denied with the Kubernetes message', (t) => {
  const refusal = (spec: object, runtimeClass?: any) =>
    t.throws(() => admitPod(aPod(spec), { ...facts, runtimeClass }), { instanceOf: ForbiddenError }).message;
  t.regex(refusal({ runtimeClassName: 'safe' }), /: pod rejected: RuntimeClass "safe" not found$/);
  t.regex(
    refusal({ overhead: { cpu: '1' } }),
    /: pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead$/,
  );
  t.regex(
    refusal({ runtimeClassName: 'safe', overhead: { cpu: '1' } }, sandboxed),
    /: pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead$/,
  );
  t.regex(
    refusal({ runtimeClassName: 'safe', nodeSelector: { sandbox: 'kata' } }, sandboxed),
    /: conflict: runtimeClass.scheduling.nodeSelector\[sandbox\] = gvisor; pod.spec.nodeSelector\[sandbox\] = kata$/,
  );
});
