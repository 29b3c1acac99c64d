/** EventRateLimit: limits the rate of Event writes per server, namespace, user, or source and object. */
import type { EventLimit } from '../../configuration/event-limits.js';
import { TooManyRequestsError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { TokenBuckets } from '../../../runtime/process/token-buckets.js';

function sourceAndObject(event: KubeObject | undefined): string {
  const { component, host } = event?.['source'] ?? {};
  const { kind, namespace, name, uid, apiVersion } = event?.['involvedObject'] ?? {};
  return [component, host, kind, namespace, name, uid, apiVersion].join('');
}

const KEYS: Readonly<Record<EventLimit['type'], (request: AdmissionRequest) => string>> = {
  Server: () => '',
  Namespace: ({ object }) => object?.metadata.namespace ?? '',
  User: ({ originator }) => originator.username,
  SourceAndObject: ({ object }) => sourceAndObject(object),
};

/** The limits apply to each process separately. */
export function eventRateLimit(limits: readonly EventLimit[], clock: Clock): AdmissionPlugin {
  const counted = limits.map((limit) => ({ ...limit, buckets: new TokenBuckets(limit, limit.keysMax, clock) }));
  return {
    name: 'EventRateLimit',
    handles: ({ definition, operation }) =>
      definition.kind === 'Event' && definition.group === '' && (operation === 'CREATE' || operation === 'UPDATE'),
    check(request) {
      if (request.dryRun) return;
      const reached = counted.flatMap(({ type, buckets }) => {
        const key = KEYS[type](request);
        return buckets.tryAcquire(key) ? [] : [`limit reached on type ${type} for key ${key}`];
      });
      if (reached.length === 0) return;
      const reason = reached.length === 1 ? reached[0] : `[${reached.join(', ')}]`;
      throw new TooManyRequestsError(`Too many requests: ${reason}`, 0);
    },
  };
}
