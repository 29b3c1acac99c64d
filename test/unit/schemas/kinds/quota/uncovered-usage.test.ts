import test from 'ava';
import { usageOf } from '../../../../../schemas/kinds/quota/object-usage.js';
import type { ResourceQuota } from '../../../../../schemas/kinds/quota/quota-usage.js';
import { findUncoveredUsage, type LimitedResource } from '../../../../../schemas/kinds/quota/uncovered-usage.js';

const metadata = { name: 'a', namespace: 'shop', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
const aPod = (cpu: string, priorityClassName?: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata,
  spec: { priorityClassName, containers: [{ name: 'a', resources: { requests: { cpu } } }] },
});
const aQuota = (hard: Record<string, string>, more: object = {}): ResourceQuota => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata,
  spec: { hard, ...more },
  status: { hard },
});
const CPU: LimitedResource = { type: 'pods', matchContains: ['requests.cpu'], matchScopes: [] };
const HIGH = { scopeName: 'PriorityClass', operator: 'In', values: ['high'] };
const FIRST: LimitedResource = { type: 'pods', matchContains: [], matchScopes: [HIGH] };

type Case = readonly [
  title: string,
  limited: LimitedResource,
  quotas: readonly ResourceQuota[],
  pod: object,
  why?: string,
];

const cases: readonly Case[] = [
  ['a limited resource is denied without a quota', CPU, [], aPod('1'), 'insufficient quota to consume: requests.cpu'],
  [
    'a quota for another resource does not cover a limited resource',
    CPU,
    [aQuota({ pods: '9' })],
    aPod('1'),
    'insufficient quota to consume: requests.cpu',
  ],
  ['a quota for the limited resource covers it', CPU, [aQuota({ 'requests.cpu': '9' })], aPod('1')],
  ['a pod that requests none of the limited resource needs no quota', CPU, [], aPod('0')],
  [
    'a limited PriorityClass is denied without a quota scoped to it',
    FIRST,
    [aQuota({ pods: '9' })],
    aPod('1', 'high'),
    'insufficient quota to match these scopes: [{PriorityClass In [high]}]',
  ],
  [
    'a quota scoped to the limited PriorityClass covers it',
    FIRST,
    [aQuota({ pods: '9' }, { scopeSelector: { matchExpressions: [HIGH] } })],
    aPod('1', 'high'),
  ],
  ['other priority classes need no quota', FIRST, [], aPod('1', 'low')],
];

for (const [title, limited, quotas, pod, why] of cases)
  test(title, (t) => {
    const now = usageOf('pods', pod as never);
    t.is(findUncoveredUsage([limited], quotas, { type: 'pods', now, before: undefined }), why);
    t.is(
      findUncoveredUsage([limited], quotas, { type: 'pods', now, before: now }),
      undefined,
      'an update that adds no usage is allowed',
    );
  });
