import test from 'ava';
import { appArmorOf } from '../../../../node-agent/pod/container-spec.js';
import { findRejection } from '../../../../node-agent/node/pod-admission.js';
import type { Container, Pod } from '../../../../schemas/meta/object.js';

const why = (spec: object, hasAppArmor = true, labels = {}, status = {}) =>
  findRejection({ metadata: { labels }, spec: { containers: [{ name: 'c' }], ...spec }, status } as unknown as Pod, {
    hasAppArmor,
    unsafeSysctls: ['kernel.sem', 'net.core.*'],
    pressures: [],
    isShuttingDown: false,
  });
const sysctl = (name: string, more: object = {}) =>
  why({ securityContext: { sysctls: [{ name, value: '1' }] }, ...more });

test('a pod with the wrong OS or a forbidden sysctl is rejected with the kubelet message', (t) => {
  t.is(why({ os: { name: 'linux' } }), undefined);
  t.like(why({ os: { name: 'windows' } }), {
    reason: 'PodOSNotSupported',
    message: "Failed to admit pod as the OS field doesn't match node OS",
  });
  t.is(why({}, true, { 'kubernetes.io/os': 'linux' }), undefined);
  t.is(why({}, true, { 'kubernetes.io/os': 'windows' })?.reason, 'PodOSSelectorNodeLabelDoesNotMatch');
  t.is(sysctl('net.ipv4.tcp_syncookies'), undefined);
  t.like(sysctl('kernel/msgmax'), {
    reason: 'SysctlForbidden',
    message: 'forbidden sysctl: "kernel.msgmax" not allowlisted',
  });
  t.is(sysctl('kernel.sem'), undefined);
  t.is(sysctl('net.core.somaxconn'), undefined);
  t.is(
    sysctl('net.ipv4.tcp_syncookies', { hostNetwork: true })?.message,
    'forbidden sysctl: "net.ipv4.tcp_syncookies" not allowed with host Net enabled',
  );
});

test('a pod that requires AppArmor is rejected on a node without it', (t) => {
  const profile = (type: string) => ({ securityContext: { appArmorProfile: { type } } });
  t.is(why(profile('Localhost')), undefined);
  t.is(why(profile('Unconfined'), false), undefined);
  t.like(why(profile('RuntimeDefault'), false), {
    reason: 'AppArmor',
    message: 'Cannot enforce AppArmor: AppArmor is not enabled on the host',
  });
});

test("a container's AppArmor annotation ranks below its own field and above the pod's", (t) => {
  const profileOf = (annotation: string, own?: object) => {
    const annotations = { 'container.apparmor.security.beta.kubernetes.io/c': annotation };
    const spec = { securityContext: { appArmorProfile: { type: 'Localhost', localhostProfile: 'of-pod' } } };
    const container = { name: 'c', securityContext: { appArmorProfile: own } } as Container;
    return appArmorOf({ metadata: { annotations }, spec } as unknown as Pod, container);
  };
  t.deepEqual(profileOf('localhost/strict'), { type: 'Localhost', localhostProfile: 'strict' });
  t.deepEqual(profileOf('runtime/default'), { type: 'RuntimeDefault' });
  t.deepEqual(profileOf('unconfined'), { type: 'Unconfined' });
  t.deepEqual(profileOf('unconfined', { type: 'RuntimeDefault' }), { type: 'RuntimeDefault' });
  t.is(profileOf('')?.localhostProfile, 'of-pod');
});

test('a pod with too many containers, volumes or pull secrets is rejected, unless it has run before', (t) => {
  const named = (length: number) => Array.from({ length }, (_, i) => ({ name: `n${i}` }));
  for (const [field, max] of Object.entries({ initContainers: 499, volumes: 1_000, imagePullSecrets: 100 })) {
    t.is(why({ [field]: named(max) }), undefined);
    t.is(why({ [field]: named(max + 1) })?.reason, 'PodTooLarge');
    t.is(why({ [field]: named(max + 1) }, true, {}, { containerStatuses: named(1) }), undefined);
  }
});

test('an offline node rejects no pod for pressure or a shutdown', (t) => {
  const pod = { metadata: {}, spec: { containers: [{ name: 'c' }] } } as unknown as Pod;
  const machine = { hasAppArmor: true, unsafeSysctls: [], pressures: ['DiskPressure'], isShuttingDown: true } as const;
  t.truthy(findRejection(pod, machine));
  t.is(findRejection(pod, machine, true), undefined);
});
