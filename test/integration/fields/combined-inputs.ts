/** Pods in which one field multiplies the work for another, which no single value shows. */
import { BODY_BYTES, filled } from './hostile-values.js';
import type { Input } from './sweep.js';
import { TEAM } from './writable-fields.js';

const list = (count: number, itemAt: (index: number) => unknown) => filled(true, count, itemAt);
const running = (container: object) => ({ containers: [{ name: 'c', image: 'x', ...container }] });
const large = [{ name: 'A', value: 'a'.repeat(1_000_000) }];
const references = list(2_900, () => '$(A)');

const PODS: Readonly<Record<string, { readonly metadata?: object; readonly spec: object }>> = {
  'variables that double each other': { spec: running({ env: list(40, () => ({ name: 'A', value: '$(A)$(A)' })) }) },
  'arguments that repeat a variable': { spec: running({ env: large, args: references }) },
  'a probe that repeats a variable': {
    spec: running({ env: large, readinessProbe: { exec: { command: references } } }),
  },
  'the most unclosed references': { spec: running({ args: ['$('.repeat(BODY_BYTES / 2)] }) },
  'many controllers': {
    metadata: {
      ownerReferences: list(1_600, (i) => ({
        apiVersion: 'v1',
        kind: 'X',
        name: `x${i}`,
        uid: `${i}`,
        controller: true,
      })),
    },
    spec: running({}),
  },
  'many unknown claims': {
    spec: {
      ...running({ resources: { claims: list(1_400, (i) => ({ name: `x${i}` })) } }),
      resourceClaims: list(1_400, (i) => ({ name: `y${i}` })),
    },
  },
  'many long topology keys': {
    spec: {
      ...running({}),
      topologySpreadConstraints: list(120, (i) => ({
        maxSkew: 1,
        whenUnsatisfiable: 'DoNotSchedule',
        topologyKey: `${i}`.padEnd(10_000, 'x'),
      })),
    },
  },
  'many mounted volumes': {
    spec: {
      ...running({ volumeMounts: list(1_200, (i) => ({ name: `x${i}`, mountPath: `/x${i}` })) }),
      volumes: list(1_200, (i) => ({ name: `x${i}`, configMap: { name: 'x' } })),
    },
  },
};

export const combinedInputs: readonly Input[] = Object.entries(PODS).map(([title, { metadata, spec }]) => ({
  title: `a pod with ${title}`,
  calls: (name) => [
    { method: 'POST', path: `/api/v1/namespaces/${TEAM}/pods`, body: { metadata: { name, ...metadata }, spec } },
  ],
}));
