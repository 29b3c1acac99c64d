/** Keeps the device state current, and retries the pods that a change may help. */
import { podClaimsOf } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import type { ViewChange } from '../../../runtime/views/view.js';
import type { DeviceScheduler } from './device-scheduler.js';
import { poolIdOf, type Slice } from './device-views.js';

interface DeviceEventCallbacks {
  /** One of a pending pod's claims has changed. */
  retry(pod: Pod): void;
  /** A class may now provide a resource that nodes lack. */
  readonly classChanged: () => void;
}

/** Returns a function that unsubscribes. */
export function followDevices(scheduler: DeviceScheduler, callbacks: DeviceEventCallbacks): () => void {
  const { state, bound } = scheduler;
  const { claims, slices, classes, taintRules, pods } = state.views;

  function claimChanged({ key, before, after }: ViewChange<ResourceClaim>): void {
    const [old, now] = [before?.status?.allocation, after?.status?.allocation];
    if (before?.metadata.uid !== after?.metadata.uid || !deepEqual(old, now)) {
      if (old) state.usage.set('stored', before!.metadata.uid, undefined);
      if (now) state.usage.set('stored', after!.metadata.uid, now.devices?.results);
      if (old) scheduler.wake();
    }
    for (const pod of pods.by('claim', key)) {
      if (pod.spec.nodeName) bound.check(keyOfObject(pod));
      else callbacks.retry(pod);
    }
    bound.retry();
  }

  function sliceChanged({ before, after }: ViewChange<Slice>): void {
    if (deepEqual(before, after)) return;
    for (const slice of [before, after]) if (slice) state.poolChanged(poolIdOf(slice), slice.nodeName);
    scheduler.wake();
  }

  function podChanged({ key, before, after }: ViewChange<Pod>): void {
    bound.check(key);
    if (before && after && !after.spec.nodeName && !deepEqual(podClaimsOf(before), podClaimsOf(after)))
      callbacks.retry(after);
  }

  function rulesChanged({ before, after }: ViewChange<unknown>): void {
    if (deepEqual(before, after)) return;
    state.rulesChanged();
    scheduler.wake();
  }

  for (const [, { metadata, status }] of claims.all())
    state.usage.set('stored', metadata.uid, status?.allocation?.devices?.results);
  for (const [key] of pods.all()) bound.check(key);
  const subscriptions = [
    claims.onChange(claimChanged),
    slices.onChange(sliceChanged),
    pods.onChange(podChanged),
    taintRules.onChange(rulesChanged),
    classes.onChange(rulesChanged),
    classes.onChange(callbacks.classChanged),
  ];
  return () => {
    for (const unsubscribe of subscriptions) unsubscribe();
  };
}
