import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { parseAuditPolicy } from '../../../../schemas/audit/read-audit-policy.js';
import { readSettings } from '../../../../schemas/encoding/yaml/read-settings.js';
import { root } from '../../../harness/source-rules.js';

const policy = (rules: string, more = '') =>
  parseAuditPolicy(readSettings(`apiVersion: audit.k8s.io/v1\nkind: Policy\n${more}\nrules: ${rules}`));

test('a rule adds to the omitStages of the policy and overrides its omitManagedFields', (t) => {
  const [first, second] = policy(
    '[{level: Request, omitStages: [Panic]}, {level: Metadata, omitManagedFields: false}]',
    'omitStages: [RequestReceived]\nomitManagedFields: true',
  );
  t.deepEqual(first?.omitStages, ['RequestReceived', 'Panic']);
  t.true(first?.omitManagedFields);
  t.false(second?.omitManagedFields);
});

const refused: readonly (readonly [string, string])[] = [
  ['[]', 'rules: Required value: a policy without rules would log nothing'],
  ['[{}]', 'rules[0].level: Required value'],
  [
    '[{level: All}]',
    'rules[0].level: Unsupported value: "All": supported values: "None", "Metadata", "Request", "RequestResponse"',
  ],
  ['[{level: None, verb: [get]}]', 'strict decoding error: unknown field "rules[0].verb"'],
  [
    '[{level: None, omitStages: [Begin]}]',
    'rules[0].omitStages[0]: Invalid value: "Begin": allowed stages are RequestReceived,ResponseStarted,ResponseComplete,Panic',
  ],
  [
    "[{level: None, nonResourceURLs: ['/a*b']}]",
    `rules[0].nonResourceURLs[0]: Invalid value: "/a*b": non-resource URL wildcards '*' must be the final character of the rule`,
  ],
  [
    '[{level: None, nonResourceURLs: [/a], namespaces: [b]}]',
    'rules[0].nonResourceURLs: Invalid value: ["/a"]: rules cannot apply to both regular resources and non-resource URLs',
  ],
  [
    "[{level: None, resources: [{group: '', resourceNames: [a]}]}]",
    'rules[0].resources[0].resourceNames: Invalid value: ["a"]: using resourceNames requires at least one resource',
  ],
];

for (const [rules, message] of refused)
  test(`invalid rules are rejected: ${rules}`, (t) => {
    t.throws(() => policy(rules), { message });
  });

test('a group with a version is rejected, and so is a file that is not an audit.k8s.io/v1 Policy', (t) => {
  t.throws(() => policy('[{level: None, resources: [{group: apps/v1}]}]'), { message: /resources\[0\]\.group/ });
  t.throws(() => parseAuditPolicy({ apiVersion: 'audit.k8s.io/v1beta1', kind: 'Policy' }), {
    message: /the file must have/,
  });
  t.throws(() => parseAuditPolicy(null), { message: /the file must have/ });
});

test('the example policy never logs the contents of Secrets and tokens', (t) => {
  const file = readFileSync(path.join(root, 'deploy', 'examples', 'audit-policy.yaml'));
  const [first] = parseAuditPolicy(readSettings(file));
  t.is(first?.level, 'Metadata');
  t.deepEqual(first?.resources[0]?.resources, ['secrets', 'configmaps', 'serviceaccounts/token']);
  t.deepEqual(first?.resources[1], { group: 'authentication.k8s.io', resources: [], resourceNames: [] });
  t.deepEqual([first?.users, first?.verbs, first?.namespaces], [[], [], []]);
});
