import test from 'ava';
import { parseServiceReference } from '../../../../networking/trace/service-reference.js';

const cases: readonly (readonly [string, string])[] = [
  ['web', 'shop/web'],
  ['svc/web:80', 'shop/web:80'],
  ['web.other:http', 'other/web:http'],
  ['web.other.svc', 'other/web'],
  ['Web.other.svc.cluster.local.:80', 'other/web:80'],
];

for (const [text, wanted] of cases)
  test(`${text} resolves to ${wanted} from the namespace shop`, (t) => {
    const { namespace, name, port } = parseServiceReference(text, 'shop');
    t.is(`${namespace}/${name}${port === undefined ? '' : `:${port}`}`, wanted);
  });

for (const text of ['', ':80', 'web:', 'www.example.com', '10.96.0.1', 'a/b', 'web shop'])
  test(`${JSON.stringify(text)} is not a valid Service reference`, (t) => {
    t.throws(() => parseServiceReference(text, 'shop'), { message: /is not a valid Service name: use NAME/ });
  });
