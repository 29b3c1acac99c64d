import test from 'ava';
import {
  applyDefaultLimits,
  findLimitRangeViolation,
} from '../../../../../schemas/kinds/core/limit-range-admission.js';

const metadata = { name: 'x', namespace: 'default', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
const aRange = (type: string, limit: object) => ({
  apiVersion: 'v1',
  kind: 'LimitRange',
  metadata,
  spec: { limits: [{ type, ...limit }] },
});
const container = (name: string, requests?: object, limits?: object, more: object = {}) => ({
  name,
  image: 'x:1',
  ...((requests || limits) && { resources: { ...(requests && { requests }), ...(limits && { limits }) } }),
  ...more,
});
const aPod = (containers: object[], more: object = {}): any => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'x', annotations: { own: '1' } },
  spec: { containers, ...more },
});

test('containers get default requests and limits, which an annotation on the pod lists', (t) => {
  const range = aRange('Container', {
    default: { cpu: '2', memory: '1Gi' },
    defaultRequest: { memory: '1Mi', cpu: '1' },
  });
  const pod = aPod(
    [
      container('a'),
      container('b', { cpu: '3' }, { cpu: '4' }),
      container('c', { cpu: '1', memory: '1' }, { cpu: '1', memory: '1' }),
    ],
    {
      initContainers: [container('i', undefined, { cpu: '5' })],
    },
  );
  t.true(applyDefaultLimits(pod, range));
  const resourcesOf = ({ resources }: any) => resources;
  t.deepEqual(pod.spec.containers.map(resourcesOf), [
    { requests: { cpu: '1', memory: '1Mi' }, limits: { cpu: '2', memory: '1Gi' } },
    { requests: { cpu: '3', memory: '1Mi' }, limits: { cpu: '4', memory: '1Gi' } },
    { requests: { cpu: '1', memory: '1' }, limits: { cpu: '1', memory: '1' } },
  ]);
  t.deepEqual(pod.spec.initContainers.map(resourcesOf), [
    { requests: { cpu: '1', memory: '1Mi' }, limits: { cpu: '5', memory: '1Gi' } },
  ]);
  t.deepEqual(pod.metadata.annotations, {
    own: '1',
    'kubernetes.io/limit-ranger':
      'LimitRanger plugin set: cpu, memory request for container a; cpu, memory limit for container a; memory request for container b; memory limit for container b; cpu, memory request for init container i; memory limit for init container i',
  });
  t.false(applyDefaultLimits(pod, range), 'a second pass has no defaults left to apply');
  const other = aPod([container('a')]);
  t.false(applyDefaultLimits(other, aRange('Pod', { max: { cpu: '1' } })));
  t.deepEqual(other, aPod([container('a')]));
});

const sidecar = { restartPolicy: 'Always' };
const manyMi = { memory: '200Mi' };

for (const [title, type, limit, pod, why] of [
  [
    'a request and limit within range are allowed',
    'Container',
    { min: { cpu: '100m' }, max: { cpu: '1' } },
    aPod([container('a', { cpu: '0.1' }, { cpu: '1' })]),
  ],
  [
    'a request below the minimum',
    'Container',
    { min: { cpu: '100m' } },
    aPod([container('a', { cpu: '50m' })]),
    'minimum cpu usage per Container is 100m, but request is 50m',
  ],
  [
    'nothing',
    'Container',
    { min: { cpu: '100m' } },
    aPod([container('a')]),
    'minimum cpu usage per Container is 100m.  No request is specified',
  ],
  [
    'a limit below the minimum',
    'Container',
    { min: { cpu: '1' } },
    aPod([container('a', { cpu: '1' }, { cpu: '500m' })]),
    'minimum cpu usage per Container is 1, but limit is 500m',
  ],
  [
    'no limit',
    'Container',
    { max: { cpu: '1' } },
    aPod([container('a', { cpu: '1' })]),
    'maximum cpu usage per Container is 1.  No limit is specified',
  ],
  [
    'a limit above the maximum',
    'Container',
    { max: { cpu: '1' } },
    aPod([container('a', { cpu: '1' }, { cpu: '2' })]),
    'maximum cpu usage per Container is 1, but limit is 2',
  ],
  [
    'a request above the maximum',
    'Container',
    { max: { cpu: '1' } },
    aPod([container('a', { cpu: '3' }, { cpu: '1' })]),
    'maximum cpu usage per Container is 1, but request is 3',
  ],
  [
    'a ratio',
    'Container',
    { maxLimitRequestRatio: { cpu: '1500m' } },
    aPod([container('a', { cpu: '1' }, { cpu: '2' })]),
    'cpu max limit to request ratio per Container is 1500m, but provided ratio is 2.000000',
  ],
  [
    'a limit-to-request ratio equal to the maximum is allowed',
    'Container',
    { maxLimitRequestRatio: { cpu: '2' } },
    aPod([container('a', { cpu: '1' }, { cpu: '2' })]),
  ],
  [
    'a ratio with a zero request',
    'Container',
    { maxLimitRequestRatio: { cpu: '2' } },
    aPod([container('a', { cpu: '0' }, { cpu: '2' })]),
    'cpu max limit to request ratio per Container is 2, but no request is specified or request is 0',
  ],
  [
    'a ratio without a limit',
    'Container',
    { maxLimitRequestRatio: { cpu: '2' } },
    aPod([container('a', { cpu: '1' })]),
    'cpu max limit to request ratio per Container is 2, but no limit is specified or limit is 0',
  ],
  [
    'each distinct violation is reported once',
    'Container',
    { min: { cpu: '1', memory: '1' } },
    aPod([container('a'), container('b')], { initContainers: [container('i', { cpu: '1' })] }),
    '[minimum cpu usage per Container is 1.  No request is specified, minimum memory usage per Container is 1.  No request is specified]',
  ],
  [
    'a Pod limit applies to the sum of the containers',
    'Pod',
    { max: { memory: '300Mi' } },
    aPod([container('a', manyMi, manyMi), container('b', manyMi, manyMi)]),
    'maximum memory usage per Pod is 300Mi, but limit is 400Mi',
  ],
  [
    'a Pod limit counts sidecars plus the largest init container',
    'Pod',
    { max: { memory: '300Mi' } },
    aPod([container('a')], {
      initContainers: [container('s', manyMi, manyMi, sidecar), container('i', manyMi, manyMi)],
    }),
    'maximum memory usage per Pod is 300Mi, but limit is 400Mi',
  ],
  [
    'pod-level resources override the sum of the containers',
    'Pod',
    { max: { memory: '300Mi' } },
    aPod([container('a', manyMi, manyMi), container('b', manyMi, manyMi)], {
      resources: { requests: manyMi, limits: manyMi },
    }),
  ],
  [
    'a PersistentVolumeClaim limit does not apply to pods',
    'PersistentVolumeClaim',
    { max: { storage: '1' } },
    aPod([container('a')]),
  ],
] as const) {
  test(`LimitRange check of a pod: ${title}`, (t) => {
    t.is(findLimitRangeViolation('pods', pod, aRange(type, limit)), why);
  });
}

test('a PersistentVolumeClaim must request storage between the minimum and the maximum', (t) => {
  const range = aRange('PersistentVolumeClaim', { min: { storage: '1Gi' }, max: { storage: '4Gi' } });
  const claim = (storage?: string) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata,
    spec: { resources: { requests: storage ? { storage } : {} } },
  });
  const whyNot = (storage?: string) => findLimitRangeViolation('persistentvolumeclaims', claim(storage), range);
  t.is(whyNot('2Gi'), undefined);
  t.is(whyNot('1Mi'), 'minimum storage usage per PersistentVolumeClaim is 1Gi, but request is 1Mi');
  t.is(whyNot('5Gi'), 'maximum storage usage per PersistentVolumeClaim is 4Gi, but request is 5Gi');
  t.is(
    whyNot(),
    '[minimum storage usage per PersistentVolumeClaim is 1Gi.  No request is specified, maximum storage usage per PersistentVolumeClaim is 4Gi.  No request is specified]',
  );
});
