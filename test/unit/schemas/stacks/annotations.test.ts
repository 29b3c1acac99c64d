import test from 'ava';
import { violationsOf } from '../../../../admission/pod-security/violations.js';
import { validateService } from '../../../../schemas/kinds/networking/service-validation.js';
import { checkPodAnnotations, checkPodAnnotationUpdate } from '../../../../schemas/kinds/pod/pod-annotations.js';
import { METADATA } from '../../../../schemas/kinds/pod/pod-path.js';
import type { FieldError } from '../../../../schemas/errors.js';
import { labelValue } from '../../../../schemas/meta/names.js';
import { CONTAINER_OPTIONS } from '../../../../schemas/stacks/container-options.js';
import { ALIASES_MAX, DNS_ALIASES } from '../../../../schemas/stacks/dns-aliases.js';
import { sharedNetworkLabel, toLabelValue } from '../../../../schemas/stacks/stack-labels.js';

const volumes = [
  { name: 'claim', persistentVolumeClaim: { claimName: 'c' } },
  { name: 'frozen', persistentVolumeClaim: { claimName: 'f', readOnly: true } },
  { name: 'host', hostPath: { path: '/srv' } },
];
const main = { name: 'main', volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })) };
const annotated = (options: unknown) => ({ [CONTAINER_OPTIONS]: JSON.stringify({ main: options }) });

function errorOf(annotations: Record<string, string>, more: object = {}): string {
  const errors: FieldError[] = [];
  checkPodAnnotations(errors, METADATA, annotations, { containers: [main], volumes, ...more });
  return errors.map(({ message }) => message).join();
}

test('valid container options are accepted', (t) => {
  const ulimits = { nofile: { soft: 1, hard: -1 } };
  const options = { init: true, ulimits, user: 'www-data:33', imageHealthcheck: {}, fillVolumes: ['claim'] };
  for (const stopSignal of ['SIGQUIT', 'int', '15', 'SIGRTMIN+3'])
    t.is(errorOf(annotated({ ...options, stopSignal, startIntervalSeconds: 5 })), '');
});

test('container options that could not be applied are refused with the reason', (t) => {
  const refused: readonly (readonly [unknown, RegExp, object?])[] = [
    [null, /must be an object/],
    [{ constructor: 1 }, /unknown option "constructor"/],
    [{ init: 'yes' }, /true or false/],
    [{ init: true }, /shareProcessNamespace/, { shareProcessNamespace: true }],
    [{ ulimits: { files: { soft: 1, hard: 1 } } }, /unknown resource "files"/],
    [{ ulimits: { nofile: 5 } }, /exactly the integers/],
    [{ ulimits: { nofile: { soft: -1, hard: 5 } } }, /above its hard limit/],
    [{ stopSignal: 'SIGNONE' }, /name or number of a signal/],
    [{ stopSignal: '0' }, /name or number of a signal/],
    [{ user: '+0' }, /USER:GROUP/],
    [{ user: 'root' }, /runAsUser/, { securityContext: { runAsUser: 1_000 } }],
    [{ imageHealthcheck: { periodSeconds: 0 } }, /each from 1/],
    [{ imageHealthcheck: {} }, /readinessProbe/, { containers: [{ ...main, readinessProbe: {} }] }],
    [{ dockerDns: true }, /hostNetwork/, { hostNetwork: true }],
    [{ fillVolumes: ['other'] }, /does not mount/],
    [{ fillVolumes: ['frozen'] }, /read-only/],
    [{ fillVolumes: ['host'] }, /neither a claim nor an emptyDir/],
    [{}, /container "main" not found/, { containers: [] }],
  ];
  for (const [options, reason, spec] of refused) t.regex(errorOf(annotated(options), spec), reason);
  t.regex(errorOf({ [CONTAINER_OPTIONS]: '{' }), /must be a JSON object/);
});

test('baseline forbids the ulimits that grant privileges, and an admitted pod cannot get them later', (t) => {
  const limited = (name: string) => annotated({ ulimits: { [name]: { soft: -1, hard: -1 } } });
  const violations = (name: string) =>
    violationsOf(
      { metadata: { annotations: limited(name) }, spec: { containers: [{ name: 'main' }] } },
      { level: 'baseline', version: 'latest' },
    );
  t.deepEqual(violations('nofile'), []);
  t.deepEqual(violations('rtprio'), [{ reason: 'forbidden ulimits', detail: 'rtprio' }]);
  const errors: FieldError[] = [];
  checkPodAnnotationUpdate(errors, METADATA, limited('rtprio'), undefined);
  t.regex(errors[0]!.message, /may not add, remove or update container options/);
});

test('a Service with an invalid alias or too many is refused', (t) => {
  const errorsOf = (annotations: Record<string, string>) =>
    validateService({ metadata: { name: 's', namespace: 'n', annotations } } as never)
      .filter(({ field }) => field.startsWith('metadata.annotations'))
      .map(({ message }) => message)
      .join();
  t.is(errorsOf({ [DNS_ALIASES]: 'My_DB, db.internal,' }), '');
  t.regex(errorsOf({ [sharedNetworkLabel('proxy')]: 'a..b' }), /"a\.\.b": must consist of labels/);
  t.regex(errorsOf({ [DNS_ALIASES]: 'a,'.repeat(ALIASES_MAX + 1) }), /at most 64 DNS aliases/);
});

test('different names become different valid label values', (t) => {
  const values = ['my_db', '_db', 'db_', 'db', '', '__', 'x'.repeat(70), 'x'.repeat(71), 'é'].map(toLabelValue);
  t.is(values[0], 'my_db');
  t.is(new Set(values).size, values.length);
  t.deepEqual(values.flatMap(labelValue), []);
});
