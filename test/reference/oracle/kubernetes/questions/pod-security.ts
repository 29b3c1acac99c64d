import type { PodSpec } from '../../../../../schemas/meta/object.js';
import { policyOf, textOf } from '../../../../../admission/pod-security/policy-labels.js';
import { detailsOf, reasonsOf, violationsOf } from '../../../../../admission/pod-security/violations.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf } from '../mechanism.js';

type Fields = Readonly<Record<string, readonly unknown[]>>;

const profile = [{ type: 'RuntimeDefault' }, { type: 'Localhost', localhostProfile: 'a' }, { type: 'Unconfined' }, {}];
const BOTH: Fields = {
  runAsNonRoot: [true, true, false],
  runAsUser: [0, 1000],
  seccompProfile: profile,
  appArmorProfile: profile,
  seLinuxOptions: [
    {},
    { level: 's0' },
    ...['container_t', 'container_engine_t', 'spc_t'].map((type) => ({ type })),
    { user: 'u', type: 'container_kvm_t' },
    { role: 'r', type: 'other_t' },
  ],
  windowsOptions: [{}, { hostProcess: false }, { hostProcess: true }],
};
const OF_POD: Fields = {
  ...BOTH,
  sysctls: [
    [],
    ...['kernel.shm_rmid_forced', 'kernel.msgmax', 'net.ipv4.ip_local_reserved_ports'].map((name) => [{ name }]),
    ['net.ipv4.tcp_fin_timeout', 'net.ipv4.tcp_keepalive_time', 'net.ipv4.tcp_rmem'].map((name) => ({ name })),
  ],
};
const OF_CONTAINER: Fields = {
  ...BOTH,
  privileged: [false, true],
  allowPrivilegeEscalation: [false, false, true],
  procMount: ['Default', 'Unmasked', ''],
  capabilities: [
    {},
    { drop: ['ALL'] },
    { drop: ['ALL'], add: ['NET_BIND_SERVICE'] },
    { drop: ['NET_RAW', 'all'], add: ['CHOWN', 'KILL'] },
    { add: ['SYS_TIME', 'NET_RAW', 'SYS_TIME', 'NET_BIND_SERVICE'] },
  ],
};
/** Satisfies the restricted level in every version. */
const GOOD = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };

const HANDLERS = [
  { exec: { command: ['x'] } },
  { httpGet: { port: 80 } },
  { httpGet: { port: 80, host: 'b' } },
  { tcpSocket: { port: 1, host: 'a' } },
];
const VOLUMES = [
  'emptyDir secret configMap csi image projected downwardAPI ephemeral persistentVolumeClaim hostPath gcePersistentDisk',
  'awsElasticBlockStore gitRepo nfs iscsi glusterfs rbd flexVolume cinder cephfs flocker',
  'fc azureFile vsphereVolume quobyte azureDisk photonPersistentDisk portworxVolume scaleIO storageos',
].flatMap((names) => names.split(' '));
const ANNOTATIONS = [
  'seccomp.security.alpha.kubernetes.io/pod',
  ...['a', 'b'].map((name) => `container.seccomp.security.alpha.kubernetes.io/${name}`),
  ...['a', 'c'].map((name) => `container.apparmor.security.beta.kubernetes.io/${name}`),
  'other',
];
const PROFILES = ['runtime/default', 'docker/default', 'localhost/x', 'unconfined', '', 'a"b\n'];

/** Includes each field with a probability of 1 in `rarity`. */
const chosen = (pick: Pick, fields: Fields, rarity: number) =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, values]) => (pick(rarity) === 0 ? [[name, oneOf(pick, values)]] : [])),
  );

function container(pick: Pick, name: string): object {
  const handler = () => (pick(20) === 0 ? oneOf(pick, HANDLERS) : undefined);
  const context = { ...(pick(4) > 0 ? GOOD : {}), ...chosen(pick, OF_CONTAINER, 9) };
  return {
    name,
    ...(pick(5) > 0 ? { securityContext: context } : {}),
    ...(pick(8) === 0 ? { ports: [0, 80, 8080].slice(0, 1 + pick(3)).map((hostPort) => ({ hostPort })) } : {}),
    livenessProbe: handler(),
    readinessProbe: handler(),
    startupProbe: handler(),
    ...(pick(9) === 0 ? { lifecycle: { postStart: handler(), preStop: oneOf(pick, HANDLERS) } } : {}),
  };
}

function spec(pick: Pick): object {
  const context = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' }, ...chosen(pick, OF_POD, 9) };
  return {
    ...chosen(pick, { hostNetwork: [true, false], hostPID: [true], hostIPC: [true], hostUsers: [true, false] }, 9),
    ...(pick(12) === 0 ? { os: { name: oneOf(pick, ['linux', 'windows']) } } : {}),
    ...(pick(4) > 0 ? { securityContext: context } : {}),
    initContainers: pick(3) === 0 ? [container(pick, 'c')] : [],
    containers: ['a', 'b'].slice(pick(2)).map((name) => container(pick, name)),
    ...(pick(6) === 0 ? { ephemeralContainers: [container(pick, 'debug')] } : {}),
    volumes: Array.from({ length: pick(3) }, (_, i) => ({ name: `v${i}`, [oneOf(pick, VOLUMES)]: {} })),
  };
}

interface Question {
  readonly version: string;
  readonly pod: { readonly metadata: { readonly annotations: Record<string, string> }; readonly spec: PodSpec };
}

/** Includes versions newer than any that the implementation knows. */
const VERSIONS = 38;

export const judgedPods: Mechanism<Question> = {
  name: 'judged-pods',
  cases: 10_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const annotated = pick(4) === 0 ? someOf(pick, ANNOTATIONS) : [];
    const annotations = Object.fromEntries(annotated.map((name) => [name, oneOf(pick, PROFILES)]));
    const minor = number % (VERSIONS + 1);
    const pod = { metadata: { annotations }, spec: JSON.parse(JSON.stringify(spec(pick))) as PodSpec };
    return { version: minor === VERSIONS ? 'latest' : `v1.${minor}`, pod };
  },
  answer: ({ version, pod }) =>
    (['baseline', 'restricted'] as const)
      .map((level) => violationsOf(pod, { level, version }))
      .flatMap((violations) => [reasonsOf(violations), detailsOf(violations)])
      .join('\n'),
};

const LABELS = ['enforce', 'audit', 'warn'].flatMap((mode) => [mode, `${mode}-version`]);
const LEVELS = ['privileged', 'baseline', 'restricted', 'restricted', 'Baseline', ''];
const VERSION_LABELS = ['latest', 'v1.25', 'v1.0', 'v1.9223372036854775807'];
const ODD_VERSIONS = ['', 'v1.01', 'v2.0', '1.25', 'v1.25.1', 'v1.9223372036854775808', 'Latest'];

export const podPolicies: Mechanism<Record<string, string>> = {
  name: 'pod-policies',
  cases: 5000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const value = (label: string) =>
      label.endsWith('version') ? oneOf(pick, pick(4) === 0 ? ODD_VERSIONS : VERSION_LABELS) : oneOf(pick, LEVELS);
    const labels = someOf(pick, LABELS).map((label) => [`pod-security.kubernetes.io/${label}`, value(label)]);
    return Object.fromEntries(labels);
  },
  answer(labels) {
    const { policy, errors } = policyOf(labels);
    const levels = [policy.enforce, policy.audit, policy.warn].map(textOf);
    return [...levels, ...errors.map(({ field, message }) => `${field}: ${message}`)].join('\n');
  },
};
