/** networking.k8s.io/v1 NetworkPolicy. */
import type { INetworkPolicy } from '../../api/networking-v1.js';
import type { FieldError } from '../../errors.js';
import { forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { containsIp, parseIpRange } from '../../go/ip-address.js';
import { formatLabelSelector, type LabelSelector, validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain, portName, portNumber } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { cidrWarnings, looseCidr } from './ip-rules.js';

type NetworkPolicy = Omit<INetworkPolicy, 'metadata'> & KubeObject;
type PolicySpec = NonNullable<INetworkPolicy['spec']>;
type IngressRule = NonNullable<PolicySpec['ingress']>[number];
type Port = NonNullable<IngressRule['ports']>[number];
type Peer = NonNullable<IngressRule['from']>[number];

/** An ingress or egress rule in a common form. */
interface Rule {
  readonly path: string;
  readonly ports: readonly Port[];
  readonly peers: readonly Peer[];
  readonly peersField: 'from' | 'to';
}

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const PROTOCOLS = ['TCP', 'UDP', 'SCTP'];
const TYPES = ['Ingress', 'Egress'];

function rulesOf({ ingress = [], egress = [] }: PolicySpec): Rule[] {
  return [
    ...ingress.map(({ ports = [], from = [] }, i): Rule => {
      return { path: `spec.ingress[${i}]`, ports, peers: from, peersField: 'from' };
    }),
    ...egress.map(({ ports = [], to = [] }, i): Rule => {
      return { path: `spec.egress[${i}]`, ports, peers: to, peersField: 'to' };
    }),
  ];
}

function checkPort(errors: FieldError[], { protocol, port, endPort }: Port, path: string): void {
  if (protocol !== undefined && !PROTOCOLS.includes(protocol)) {
    errors.push(notSupported(`${path}.protocol`, protocol, PROTOCOLS));
  }
  const endPath = `${path}.endPort`;
  if (typeof port === 'number') {
    pushInvalid(errors, `${path}.port`, port, portNumber(port));
    if (endPort === undefined) return;
    if (endPort < port) errors.push(invalid(endPath, endPort, 'must be greater than or equal to `port`'));
    pushInvalid(errors, endPath, endPort, portNumber(endPort));
    return;
  }
  if (endPort !== undefined) {
    const when = port === undefined ? 'is not specified' : 'is non-numeric';
    errors.push(invalid(endPath, endPort, `may not be specified when \`port\` ${when}`));
  }
  if (port !== undefined) pushInvalid(errors, `${path}.port`, port, portName(port));
}

function checkBlock(errors: FieldError[], { cidr, except = [] }: NonNullable<Peer['ipBlock']>, path: string): void {
  if (!cidr) {
    errors.push(required(`${path}.cidr`));
    return;
  }
  pushInvalid(errors, `${path}.cidr`, cidr, looseCidr(cidr));
  const whole = parseIpRange(cidr);
  if (!whole) return;
  for (const [i, text] of except.entries()) {
    pushInvalid(errors, `${path}.except[${i}]`, text, looseCidr(text));
    const part = parseIpRange(text);
    if (!part) continue;
    const isInside = containsIp(whole, { family: part.family, value: part.base }) && part.bits > whole.bits;
    if (!isInside) errors.push(invalid(`${path}.except[${i}]`, text, 'must be a strict subset of `cidr`'));
  }
}

function checkPeer(errors: FieldError[], { podSelector, namespaceSelector, ipBlock }: Peer, path: string): void {
  errors.push(...validateLabelSelector(podSelector as LabelSelector, `${path}.podSelector`));
  errors.push(...validateLabelSelector(namespaceSelector as LabelSelector, `${path}.namespaceSelector`));
  if (ipBlock) checkBlock(errors, ipBlock, `${path}.ipBlock`);
  if (!podSelector && !namespaceSelector && !ipBlock) errors.push(required(path, 'must specify a peer'));
  else if (ipBlock && (podSelector || namespaceSelector)) {
    errors.push(forbidden(path, 'may not specify both ipBlock and another peer'));
  }
}

function validate({ metadata, spec = {} as PolicySpec }: NetworkPolicy): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  errors.push(...validateLabelSelector(spec.podSelector as LabelSelector, 'spec.podSelector'));
  for (const { path, ports, peers, peersField } of rulesOf(spec)) {
    for (const [i, port] of ports.entries()) checkPort(errors, port, `${path}.ports[${i}]`);
    for (const [i, peer] of peers.entries()) checkPeer(errors, peer, `${path}.${peersField}[${i}]`);
  }
  const { policyTypes = [] } = spec;
  if (policyTypes.length > TYPES.length) {
    errors.push(invalid('spec.policyTypes', policyTypes, 'may not specify more than two policyTypes'));
    return errors;
  }
  for (const [i, type] of policyTypes.entries()) {
    if (!TYPES.includes(type)) errors.push(notSupported(`spec.policyTypes[${i}]`, type, TYPES));
  }
  return errors;
}

function applyDefaults(policy: NetworkPolicy): void {
  policy.spec ??= {} as PolicySpec;
  const { spec } = policy;
  for (const { ports } of rulesOf(spec)) for (const port of ports) port.protocol ??= 'TCP';
  if (!spec.policyTypes?.length) spec.policyTypes = spec.egress?.length ? ['Ingress', 'Egress'] : ['Ingress'];
}

function warningsOf({ spec = {} as PolicySpec }: NetworkPolicy): string[] {
  return rulesOf(spec).flatMap(({ path, peers, peersField }) =>
    peers.flatMap(({ ipBlock }, i) => {
      if (!ipBlock) return [];
      const at = `${path}.${peersField}[${i}].ipBlock`;
      const excepted = (ipBlock.except ?? []).flatMap((text, j) => cidrWarnings(`${at}.except[${j}]`, text));
      return [...cidrWarnings(`${at}.cidr`, ipBlock.cidr ?? ''), ...excepted];
    }),
  );
}

export const networkPolicy = defineKind<NetworkPolicy>({
  group: 'networking.k8s.io',
  version: 'v1',
  kind: 'NetworkPolicy',
  plural: 'networkpolicies',
  shortNames: ['netpol'],
  schema: 'io.k8s.api.networking.v1.NetworkPolicy',
  hasGeneration: true,
  applyDefaults,
  validate,
  warningsOf,
  columns: [NAME_COLUMN, column('Pod-Selector', 'Label selector for the pods that the policy applies to.'), AGE_COLUMN],
  cells: ({ metadata, spec }: NetworkPolicy, nowMs) => [
    metadata.name,
    formatLabelSelector(spec?.podSelector as LabelSelector),
    ageCell({ metadata }, nowMs),
  ],
});
