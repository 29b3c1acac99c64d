/** Validates the messages of a member's agent before any other code sees them. A member may be malicious. */
import { BadRequestError } from '../errors.js';
import { memberLimits, type MemberUpProtocol } from './member-link.js';
import { checkServiceSync } from './member-services-check.js';
import {
  type Check,
  isPlain,
  list,
  nonNegativeInteger,
  object,
  oneOf,
  optional,
  refuse,
  text,
} from './message-checks.js';

/** As many as a Work may have. */
const MANIFESTS_MAX = 100;
const CONDITIONS_MAX = 4;

const word = text(/^[\x20-\x7e]*$/, 253);
const workName = text(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/, 253);
const message = text(/^/, memberLimits.messageCharsMax);
const count = optional(nonNegativeInteger);

const objectStatus: Check = (value, path) => {
  try {
    const isObject = typeof value === 'object' && !Array.isArray(value) && isPlain(value);
    if (isObject && JSON.stringify(value).length <= memberLimits.statusCharsMax) return value;
  } catch {
    // Nested too deeply.
  }
  return refuse(path, `must be a JSON object of at most ${memberLimits.statusCharsMax} characters`);
};

const conditions = list(
  object({
    type: oneOf('Applied', 'Available', 'Deleted'),
    status: oneOf('True', 'False', 'Unknown'),
    reason: word,
    message,
    observedGeneration: count,
  }),
  CONDITIONS_MAX,
);

const part = optional(text(/^/, 253));
const identifier = object({
  ordinal: nonNegativeInteger,
  group: part,
  version: part,
  kind: part,
  namespace: part,
  name: part,
});

const status = object({
  observedGeneration: nonNegativeInteger,
  conditions,
  manifestConditions: optional(list(object({ identifier, conditions }), MANIFESTS_MAX)),
  object: optional(object({ generation: count, replicas: count, status: optional(objectStatus) })),
  unschedulable: count,
});

const checks: Readonly<Record<keyof MemberUpProtocol, Check>> = {
  heartbeat: object({
    position: optional(word),
    accepted: optional(object({ hub: word, storeGeneration: nonNegativeInteger, revision: nonNegativeInteger })),
    checkedGeneration: count,
    differingWorks: optional(list(workName, memberLimits.differingWorksMax)),
    unmanagedObjects: optional(list(object({ object: message, work: message }), memberLimits.unmanagedObjectsMax)),
    apiError: optional(message),
    kubernetesVersion: optional(word),
    capacity: optional(
      object({ nodes: nonNegativeInteger, cpuMillis: nonNegativeInteger, memoryBytes: nonNegativeInteger }),
    ),
  }),
  services: checkServiceSync,
  report: object({
    session: word,
    serial: nonNegativeInteger,
    reports: list(object({ name: workName, digest: word, status }), memberLimits.reportsMax),
  }),
};

/** Calls the handler's method with the sanitized message. Throws BadRequestError. */
export function dispatchMemberRequest(handler: MemberUpProtocol, method: string, unchecked: unknown): Promise<unknown> {
  if (!Object.hasOwn(checks, method)) throw new BadRequestError(`a member's agent may not call ${method}`);
  const known = method as keyof MemberUpProtocol;
  return handler[known](checks[known](unchecked, method) as never);
}
