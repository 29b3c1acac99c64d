/** A container's environment, and which changes let a failed container restart without backoff. */
import { ContainerConfigError, environmentOf } from '../../../../../node-agent/pod/environment.js';
import { fieldOf } from '../../../../../node-agent/pod/pod-fields.js';
import { isCorrected } from '../../../../../node-agent/pod/restart-back-off.js';
import { linkVariables } from '../../../../../node-agent/pod/service-variables.js';
import { readEnvFileVariable } from '../../../../../node-agent/pod/env-file.js';
import type { ServiceItem } from '../../../../../schemas/messages/service-feeds.js';
import type { ConfigMap, Container, Pod, Secret, Service } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf, sortedJson } from '../mechanism.js';

const many = <T>(pick: Pick, most: number, one: () => T): T[] => Array.from({ length: pick(most + 1) }, one);

interface Question {
  readonly pod: Pod;
  readonly services: readonly Service[];
  readonly configMaps: Readonly<Record<string, ConfigMap>>;
  readonly secrets: Readonly<Record<string, Secret>>;
}

const NAMES = ['A', 'B', 'C', 'WEB_PORT', 'KUBERNETES_SERVICE_HOST'];
const TEXTS = ['', 'one', '$(A)', '$(B)-$(C)', '$$(A)', '$(WEB_SERVICE_HOST)', '$(KUBERNETES_PORT)', '$(none)', '$'];
const KEYS = ['A', 'B', 'key'];

function variable(pick: Pick): object {
  const name = oneOf(pick, NAMES);
  const ref = { name: oneOf(pick, ['x', 'y', 'none']), key: oneOf(pick, KEYS), optional: pick(4) > 0 };
  const from = [
    { configMapKeyRef: ref },
    { secretKeyRef: ref },
    {
      fieldRef: { apiVersion: 'v1', fieldPath: oneOf(pick, ['metadata.name', 'status.podIP', "metadata.labels['a']"]) },
    },
  ];
  return pick(3) === 0 ? { name, valueFrom: oneOf(pick, from) } : { name, value: oneOf(pick, TEXTS) };
}

function source(pick: Pick): object {
  const ref = { name: oneOf(pick, ['x', 'y', 'none']), optional: pick(4) > 0 };
  return { prefix: oneOf(pick, ['', '', 'P_']), ...(pick(2) ? { configMapRef: ref } : { secretRef: ref }) };
}

const service = (namespace: string, name: string, clusterIP: string): Service =>
  ({
    metadata: { namespace, name },
    spec: { clusterIP, ports: [{ name: 'https', protocol: 'TCP', port: 443 }] },
  }) as unknown as Service;

const SERVICES = [service('n', 'web', '10.0.0.7'), service('n', 'none', 'None'), service('other', 'far', '10.0.0.8')];
const API = service('default', 'kubernetes', '10.0.0.1');

const encoded = (data: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value).toString('base64')]));

export const environments: Mechanism<Question> = {
  name: 'environments',
  program: 'kubelet',
  cases: 3_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const data = () => Object.fromEntries(someOf(pick, KEYS).map((key) => [key, oneOf(pick, ['', 'v', '$(A)', 'ü'])]));
    const env = many(pick, 5, () => variable(pick));
    const container = { name: 'c', image: 'i', env, envFrom: many(pick, 3, () => source(pick)) };
    const metadata = { namespace: 'n', name: 'p', uid: 'u', labels: { a: 'b' } };
    const spec = { enableServiceLinks: pick(3) > 0, containers: [container] };
    return {
      pod: { metadata, spec } as unknown as Pod,
      services: [API, ...someOf(pick, SERVICES)],
      configMaps: { x: { data: data() }, y: { data: data() } } as unknown as Record<string, ConfigMap>,
      secrets: { x: { data: encoded(data()) }, y: { data: encoded(data()) } } as unknown as Record<string, Secret>,
    };
  },
  async answer({ pod, services, configMaps, secrets }) {
    const links = services.map(({ metadata, spec }): [string, ServiceItem] => {
      const { clusterIP = '', ports = [] } = spec as { clusterIP?: string; ports?: object[] };
      const clusterIPs = clusterIP === 'None' ? [] : [clusterIP];
      return [`${metadata.namespace}/${metadata.name}`, { clusterIPs, ports } as unknown as ServiceItem];
    });
    const fields = { nodeName: 'node', hostIPs: ['10.0.0.9'], podIPs: ['10.0.0.5'], allocatable: {} };
    try {
      const variables = await environmentOf(pod, pod.spec.containers[0]!, {
        configMap: async (name) => configMaps[name],
        secret: async (name) => secrets[name],
        file: () => Promise.reject(new Error('there are no volumes')),
        fieldRef: (path) => fieldOf(pod, path, fields),
        resourceFieldRef: () => '',
        apiService: { host: '10.0.0.1', port: 443 },
        links: linkVariables(pod, new Map(links)),
      });
      return sortedJson(Object.fromEntries(variables));
    } catch (error) {
      if (error instanceof ContainerConfigError) return error.message;
      throw error;
    }
  },
};

interface VariableFile {
  readonly text: string;
  readonly key: string;
}

const PARTS = [
  "A='1'",
  "B='2'",
  "A=''",
  "A= 'x'",
  'A=1',
  " A='3' # why",
  "C='a",
  "b'",
  "'",
  '# no',
  '',
  '\t',
  'A',
  '=',
  "A ='1'",
  "B='x'y",
  "A='ü $A\"'\r",
];

export const variableFiles: Mechanism<VariableFile> = {
  name: 'variable-files',
  program: 'kubelet',
  cases: 2_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    return { text: many(pick, 5, () => oneOf(pick, PARTS)).join('\n'), key: oneOf(pick, ['A', 'B', 'C']) };
  },
  answer({ text, key }) {
    try {
      return readEnvFileVariable(text, key);
    } catch {
      return 'refused';
    }
  },
};

interface Correction {
  readonly before: Container;
  readonly after: Container;
}

export const correctedStarts: Mechanism<Correction> = {
  name: 'corrected-starts',
  program: 'kubelet',
  cases: 500,
  ask(number) {
    const pick = picksFor(number, this.name);
    const one = () => {
      const limits = oneOf(pick, [undefined, { cpu: '1' }, { cpu: '100m' }, { cpu: '1', memory: '1Gi' }]);
      const env = [{ name: 'A', value: oneOf(pick, ['1', '2']) }];
      return { name: 'c', image: oneOf(pick, ['a', 'a', 'b']), env, resources: limits ? { limits } : {} };
    };
    return { before: one() as Container, after: one() as Container };
  },
  answer: ({ before, after }) => String(isCorrected(before, after)),
};
