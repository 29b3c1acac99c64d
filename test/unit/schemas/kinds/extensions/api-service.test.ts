import test from 'ava';
import { apiService as kind } from '../../../../../schemas/kinds/extensions/api-service.js';
import { textsOf } from '../texts-of.js';

const context = { nowMs: Date.parse('2026-01-01T00:00:00Z'), uuid: () => 'u' };
const priorities = { groupPriorityMinimum: 1000, versionPriority: 15 };
const anApi = (name: string, spec: object) => {
  const object: any = {
    metadata: { name, creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: { ...priorities, ...spec },
  };
  kind.prepareForCreate?.(object, context);
  kind.applyDefaults(object);
  return object;
};

test('a local APIService is Available on creation, and a remote one is Unknown', (t) => {
  const local = anApi('v1.apps', { group: 'apps', version: 'v1' });
  t.deepEqual(textsOf(kind.validate(local)), []);
  t.deepEqual(kind.cells(local, context.nowMs), ['v1.apps', 'Local', 'True', '0s']);
  const service = { namespace: 'kube-system', name: 'metrics-server' };
  const remote = anApi('v1.m.example.com', { group: 'm.example.com', version: 'v1', service });
  t.is(remote.spec.service.port, 443);
  t.deepEqual(kind.cells(remote, context.nowMs).slice(1, 3), ['kube-system/metrics-server', 'Unknown']);
});

test('an APIService is named version.group, and its TLS fields must suit a local or remote service', (t) => {
  const wrong = anApi('apps', { group: 'apps', version: 'v1', versionPriority: 0, caBundle: 'eA==' });
  t.deepEqual(textsOf(kind.validate(wrong)), [
    'metadata.name: Invalid value: "apps": must be `spec.version+"."+spec.group`: "v1.apps"',
    'spec.versionPriority: Invalid value: 0: must be positive and less than 1000',
    'spec.caBundle: Invalid value: "1 bytes": local APIServices may not have a caBundle',
  ]);
  const both = { service: { name: 'x' }, insecureSkipTLSVerify: true, caBundle: 'eA==' };
  t.deepEqual(textsOf(kind.validate(anApi('v2.', { version: 'v2', ...both }))), [
    'spec.group: Required value: only v1 may have an empty group and it better be legacy kube',
    'spec.service.namespace: Required value',
    'spec.insecureSkipTLSVerify: Invalid value: true: may not be true if caBundle is present',
  ]);
});
