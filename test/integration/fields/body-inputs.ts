/** Inputs that are about a whole request body rather than one field. */
import { api } from '../../../schemas/limits.js';
import type { Call } from './api-session.js';
import { BODY_BYTES, filled } from './hostile-values.js';
import type { Input } from './sweep.js';
import { TEAM } from './writable-fields.js';

const PODS = `/api/v1/namespaces/${TEAM}/pods`;
const fill = (unit: string): string => unit.repeat(BODY_BYTES / unit.length);
const pod = (spec: string): string => `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"x"},"spec":${spec}}`;

/** A length-delimited protobuf field, with the length in four bytes. */
const field = (number: number, text: string): string =>
  String.fromCharCode(
    number * 8 + 2,
    ...[0, 7, 14].map((bits) => ((text.length >> bits) & 127) | 128),
    text.length >> 21,
  ) + text;

const OBJECTS: Readonly<Record<string, () => string>> = {
  'empty containers': () => pod(`{"containers":[${fill('{},')}{}]}`),
  'repeated keys': () => pod(`{${fill('"a":1,')}"a":1}`),
  'inexact numbers': () => pod(`{"a":[${fill('1e999,')}1]}`),
  'one number': () => pod(`{"priority":${fill('9')}}`),
  escapes: () => pod(`{"hostname":"${fill('\\n')}"}`),
  'as many containers as a body may have': () =>
    pod(`{"containers":[${'{"name":"a"},'.repeat(4 * api.longItemsMax - 1)}{"name":"a"}]}`),
  'as many keys as a body may have': () =>
    pod(JSON.stringify({ nodeSelector: filled(false, api.requestValuesMax - 9, () => '') })),
  'as many keys as a map may have': () =>
    pod(JSON.stringify({ nodeSelector: filled(false, 4 * api.longItemsMax, () => '') })),
  'open brackets': () => pod(fill('[')),
};
const operations = (operation: object) => () => JSON.stringify(Array.from({ length: 10_000 }, () => operation));

const BODIES: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  json: OBJECTS,
  'merge-patch+json': OBJECTS,
  'strategic-merge-patch+json': OBJECTS,
  'apply-patch+yaml': OBJECTS,
  yaml: {
    ...OBJECTS,
    'empty items': () => `spec:\n containers:\n${fill(' -\n')}`,
    aliases: () => `kind: Pod\na: &a ${'a'.repeat(2_000_000)}\nspec: {containers: [args: [${'*a,'.repeat(900)}]]}`,
    lines: () => `a: >\n${fill(' a\n')}`,
  },
  'json-patch+json': {
    'copies of a container': operations({ op: 'copy', from: '/spec/containers/0', path: '/spec/containers/0' }),
    'copies into itself': operations({ op: 'copy', from: '/spec', path: '/spec/a' }),
    'a long pointer': () => JSON.stringify([{ op: 'add', path: fill('/') }]),
    'a number as a pointer': operations({ op: 'copy', from: 1, path: '/a' }),
  },
  'vnd.kubernetes.protobuf': {
    'empty containers': () =>
      `k8s\0${field(1, field(1, 'v1') + field(2, 'Pod'))}${field(2, field(1, field(1, 'y')) + field(2, fill('\x12\0')))}`,
  },
};

export const bodyInputs: readonly Input[] = Object.entries(BODIES).flatMap(([type, bodies]) =>
  Object.entries(bodies).map(([title, textOf]) => ({
    title: `application/${type}: ${title}`,
    calls: (): Call[] => [
      {
        ...(type.includes('patch')
          ? { method: 'PATCH', path: `${PODS}/x?fieldManager=x` }
          : { method: 'POST', path: PODS }),
        headers: { 'content-type': `application/${type}` },
        body: Buffer.from(textOf(), 'latin1'),
      },
    ],
  })),
);
