import test from 'ava';
import { limitRange } from '../../../../../schemas/kinds/core/limit-range.js';
import { resourceQuota } from '../../../../../schemas/kinds/core/resource-quota.js';
import { changed, created, NOW, problemsOf, reported } from '../problems.js';

const aRange = (item: object) => ({ spec: { limits: [{ type: 'Container', ...item }] } });

test('default falls back to max, and defaultRequest to default or else min', (t) => {
  const { limits } = created(limitRange, aRange({ max: { cpu: '2000m' }, min: { cpu: '0.1', memory: '1Mi' } })).spec;
  t.deepEqual(limits, [
    {
      type: 'Container',
      max: { cpu: '2' },
      min: { cpu: '100m', memory: '1Mi' },
      default: { cpu: '2' },
      defaultRequest: { cpu: '2', memory: '1Mi' },
    },
  ]);
  const plain = aRange({ maxLimitRequestRatio: { cpu: '2' } });
  t.deepEqual(created(limitRange, plain).spec, plain.spec);
});

test('the values and types in a LimitRange must be consistent', (t) => {
  const item = { min: { cpu: '2' }, max: { cpu: '1' }, default: { cpu: '1' }, defaultRequest: { cpu: '1' } };
  const at = 'spec.limits[0]';
  t.deepEqual(problemsOf(limitRange, aRange(item)), [
    `${at}.min[cpu]: Invalid value: "2": min value 2 is greater than max value 1`,
    `${at}.defaultRequest[cpu]: Invalid value: "1": min value 2 is greater than default request value 1`,
    `${at}.default[cpu]: Invalid value: "2": min value 2 is greater than default value 1`,
  ]);
  const ratio = { min: { cpu: '1' }, max: { cpu: '3' }, maxLimitRequestRatio: { cpu: '4' } };
  t.deepEqual(problemsOf(limitRange, aRange(ratio)), [
    `${at}.maxLimitRequestRatio[cpu]: Invalid value: "4": ratio 4 is greater than max/min = 3.000000`,
  ]);
  const nothing = { min: { cpu: '0' }, max: { cpu: '0' }, maxLimitRequestRatio: { cpu: '4' } };
  t.deepEqual(problemsOf(limitRange, aRange(nothing)), []);
  t.deepEqual(problemsOf(limitRange, aRange({ type: 'Pod', default: { cpu: '2' }, max: { cpu: '1', odd: '1' } })), [
    `${at}.max[odd]: Invalid value: "odd": must be a standard resource type or fully qualified`,
    `${at}.max[odd]: Invalid value: "odd": must be a standard resource for containers`,
    `${at}.default: Forbidden: may not be specified when \`type\` is 'Pod'`,
  ]);
  t.deepEqual(problemsOf(limitRange, { spec: { limits: [{ type: 'PersistentVolumeClaim' }, { type: 'Odd' }] } }), [
    `${at}.limits: Required value: either minimum or maximum storage value is required, but neither was provided`,
    'spec.limits[1].type: Invalid value: "Odd": must be a standard limit type or fully qualified',
  ]);
});

test('a ResourceQuota requires known resource names and integer object counts', (t) => {
  const hard = { pods: '1500m', odd: '1', 'requests.cpu': '2', 'count/deployments.apps': '3' };
  t.deepEqual(problemsOf(resourceQuota, { spec: { hard } }), [
    'spec.hard[pods]: Invalid value: "1500m": must be an integer',
    'spec.hard[odd]: Invalid value: "odd": must be a standard resource type or fully qualified',
    'spec.hard[odd]: Invalid value: "odd": must be a standard resource for quota',
  ]);
});

test('ResourceQuota scopes must not conflict, must apply to the resources, and are immutable', (t) => {
  const scoped = (scopes: string[], hard: object = { pods: '1' }) =>
    problemsOf(resourceQuota, { spec: { hard, scopes } });
  const both = ['BestEffort', 'NotBestEffort'];
  t.deepEqual(scoped(both), [`spec.scopes: Invalid value: ${JSON.stringify(both)}: conflicting scopes`]);
  t.deepEqual(scoped(['BestEffort'], { cpu: '1' }), [
    'spec.scopes: Invalid value: ["BestEffort"]: unsupported scope applied to resource',
  ]);
  const matchExpressions = [{ scopeName: 'PriorityClass', operator: 'In' }];
  t.deepEqual(problemsOf(resourceQuota, { spec: { hard: { pods: '1' }, scopeSelector: { matchExpressions } } }), [
    "spec.scopeSelector.matchExpressions.values: Required value: must be at least one value when `operator` is 'In' or 'NotIn' for scope selector",
  ]);
  const bothInSelector = both.map((scopeName) => ({ scopeName, operator: 'Exists' }));
  const selected = { hard: { cpu: '1' }, scopeSelector: { matchExpressions: bothInSelector } };
  const shown = both.map((scope) => `{"ScopeName":"${scope}","Operator":"Exists","Values":null}`).join();
  t.deepEqual(problemsOf(resourceQuota, { spec: selected }), [
    `spec.scopeSelector.matchExpressions: Invalid value: {"MatchExpressions":[${shown}]}: unsupported scope applied to resource`,
    'spec.scopeSelector.matchExpressions: Invalid value: null: conflicting scopes',
  ]);
  const stored = created(resourceQuota, { spec: { hard: { pods: '1' }, scopes: ['BestEffort'] } });
  t.deepEqual(changed(resourceQuota, stored, ({ spec }) => (spec.scopes = ['Terminating'])).problems, [
    'spec.scopes: Invalid value: ["Terminating"]: field is immutable',
  ]);
});

test('the columns of a ResourceQuota show usage, with requests and limits separated', (t) => {
  const hard = { 'requests.cpu': '2', pods: '5', 'limits.cpu': '4' };
  const stored = created(resourceQuota, { spec: { hard } });
  const { next, problems } = reported(resourceQuota, stored, { hard, used: { pods: '2' } });
  t.deepEqual(problems, []);
  t.deepEqual(resourceQuota.cells(next, NOW), ['x', 'pods: 2/5, requests.cpu: 0/2', 'limits.cpu: 0/4', '5m']);
  t.deepEqual(resourceQuota.warningsOf!({ spec: { hard: { cpu: '3', 'limits.cpu': '2' } } }), [
    'ResourceQuota cpu (3) should be less than limits.cpu (2)',
  ]);
});
