/** Generates inputs for what no schema lists: annotations, labels, typed Secrets and query parameters. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { queries } from '../../../server/api/served-extensions.js';
import { supportedAnnotations } from '../../../networking/ingress/annotations/ingress-settings.js';
import { ownRoot } from '../../harness/checkout.js';
import type { Call } from './api-session.js';
import { hostileTexts, TEXTS } from './hostile-values.js';
import { objectSample } from './samples.js';
import type { Input } from './sweep.js';
import { TEAM } from './writable-fields.js';

const CORE = `/api/v1/namespaces/${TEAM}`;
const INGRESSES = `/apis/networking.k8s.io/v1/namespaces/${TEAM}/ingresses`;
const SERVER = '{actors,admission,features,gateway,networking,node-agent,runtime,schemas,server}/**/*.ts';
const NGINX = 'nginx.ingress.kubernetes.io/';

/** Names come from the sources, so that a new one is covered without being registered here. */
function findInSources(glob: string, pattern: RegExp): string[] {
  const files = globSync(path.join(ownRoot, glob)).filter((file) => !file.endsWith('.d.ts'));
  const found = files.flatMap((file) => [...readFileSync(file, 'utf8').matchAll(pattern)]);
  return [...new Set(found.map(([, name]) => name!))].sort();
}

/** Returns the keys of labels and annotations. A prefix is completed with the name of the sample's container. */
export function findMetadataKeys(): string[] {
  const literals = findInSources(SERVER, /['`]([a-z][a-z.-]{0,60}\.(?:io|dev|sh)\/[\w.-]*)/g);
  const autoscaling = ['metrics', 'behavior', 'conditions', 'current-metrics'];
  return [
    ...literals.filter((key) => !/\/v\d/.test(key)).map((key) => key.replace(/[/.-]$/, '$&c')),
    ...[...supportedAnnotations].map((name) => NGINX + name),
    ...autoscaling.map((name) => `autoscaling.alpha.kubernetes.io/${name}`),
  ];
}

/** Each Secret is used by an Ingress and a pod. */
export function secretInputs(): Input[] {
  const literals = findInSources(SERVER, /(?:case|TYPE =|type'?\]?(?::| [!=]==)) '([a-z.]{1,40}\/[\w.-]+)'/g);
  const types = ['Opaque', ...literals.filter((type) => /\.(io|sh|dev)\//.test(type))];
  const keys = ['tls.crt', 'tls.key', 'ca.crt', '.dockercfg', '.dockerconfigjson', 'username', 'ssh-privatekey'];
  const texts = {
    ...TEXTS,
    'deep DER': `-----BEGIN CERTIFICATE-----\n${'MIAwgDCA'.repeat(8_000)}\n-----END CERTIFICATE-----\n`,
    'unclosed PEM blocks': '-----BEGIN CERTIFICATE-----\n'.repeat(3_000),
    'odd JSON': '{"auths":{"__proto__":null,"example.test":{"auth":1}}}',
  };
  const callsOf = (type: string, text: string, name: string): Call[] => {
    const stringData = Object.fromEntries([...keys, 'auth', 'release', 'token'].map((key) => [key, text]));
    const labels = { owner: 'helm', name: 'x', version: '1', status: 'deployed' };
    const annotations = {
      'kubernetes.io/service-account.name': 'x',
      [`${NGINX}auth-type`]: 'basic',
      [`${NGINX}auth-secret`]: name,
      [`${NGINX}auth-tls-secret`]: `${TEAM}/${name}`,
    };
    const metadata = { name, labels, annotations };
    const using = (user: string, spec: object) => ({
      metadata,
      spec: { ...(objectSample(user) as { spec: object }).spec, ...spec },
    });
    const tls = [{ hosts: [name], secretName: name }];
    const mounted = { imagePullSecrets: [{ name }], volumes: [{ name, secret: { secretName: name } }] };
    return [
      { method: 'POST', path: `${CORE}/secrets`, body: { metadata, type, stringData } },
      { method: 'POST', path: INGRESSES, body: using('ingresses.networking.k8s.io', { tls, rules: [{ host: name }] }) },
      { method: 'POST', path: `${CORE}/pods`, body: using('pods', mounted) },
    ];
  };
  return types.flatMap((type) =>
    Object.entries(texts).map(([title, text]) => ({
      title: `Secret of type ${type}: ${title}`,
      calls: (name: string) => callsOf(type, text, name),
    })),
  );
}

/** Parameters without which a route would refuse the request before it reads the others. */
const NEEDED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'GET /troupe/v1/window': { resource: 'pods' },
  'POST /troupe/v1/deleted-volumes': { node: 'node-1', volume: 'x' },
  'DELETE /troupe/v1/deleted-volumes': { node: 'node-1', volume: 'x' },
  'POST /troupe/v1/pod-faults': { pod: 'x', id: 'x', action: 'freeze', forMs: '1000' },
  'DELETE /troupe/v1/pod-faults': { pod: 'x', id: 'x' },
  'GET /troupe/v1/history/nodes': { namespace: '' },
};

/** Each route below `/troupe` gets every parameter that any of them reads. The others get all of the gateway's. */
export function queryInputs(): Input[] {
  const readIn = (glob: string) => findInSources(glob, /[qQ]uery(?:\.\w+\(|, )'([a-z]\w*)'/g);
  const own = readIn(
    '{gateway/{access,node-queries},features/{logs/api,problems/api,monitoring/api/history,dashboard/windows}}/**/*.ts',
  );
  const all = [...readIn('{gateway,features}/**/*.ts'), 'service'];
  const subresources = [`${CORE}/pods/x/placement`, `${CORE}/pods/x/log`, `${CORE}/pods`];
  const ofNodes = ['edge', 'network'].map((name) => `/api/v1/nodes/node-1/${name}`);
  const routes = [...Object.keys(queries), ...[...subresources, ...ofNodes].map((route) => `GET ${route}`)];
  // With escapes, this length fills the limit for headers.
  const texts = { ...hostileTexts(20_000), 'a negative number': '-1', 'a large number': '9000000000000000000' };
  return routes.flatMap((route) => {
    const [method = '', target] = route.split(' ');
    return (route in queries ? own : all).flatMap((name) =>
      Object.entries(texts).map(([title, text]) => ({
        title: `${route}?${name}: ${title}`,
        isAlsoForAdmin: true,
        calls: () => {
          const query = new URLSearchParams({ namespace: TEAM, ...NEEDED[route], [name]: text });
          return [{ method, path: `${target}?${query.toString()}`, isEndless: name === 'watch' || name === 'follow' }];
        },
      })),
    );
  });
}
