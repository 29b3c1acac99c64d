import test from 'ava';
import { violationsOf } from '../../../../admission/pod-security/violations.js';
import { seededPick } from '../../../harness/fixtures/any-fields.js';
import {
  CAPABILITIES,
  controlsOf,
  HANDLERS,
  modelReasons,
  SELINUX_TYPES,
  SYSCTLS,
  VOLUMES,
} from '../../../reference/model/pod-security-model.js';

const NEWEST = 36;
const VERSIONS: (readonly [version: string, minor: number])[] = [
  ...Array.from({ length: NEWEST + 1 }, (_, minor) => [`v1.${minor}`, minor] as const),
  ['latest', NEWEST],
];
const LEVELS = ['privileged', 'baseline', 'restricted'] as const;

/** A field path and the values to try there. `undefined` removes the field. */
type Field = readonly [path: readonly string[], values: readonly unknown[]];
type Setting = readonly [path: readonly string[], value: unknown];

const below = (places: readonly string[], fields: Readonly<Record<string, readonly unknown[]>>): Field[] =>
  places.flatMap((place) => Object.entries(fields).map(([path, all]): Field => [`${place}.${path}`.split('.'), all]));

const PROBED = ['spec.containers.0', 'spec.containers.1', 'spec.initContainers.0'];
const CONTAINERS = [...PROBED, 'spec.ephemeralContainers.0'];
const PROFILES = [undefined, ...['RuntimeDefault', 'Localhost', 'Unconfined'].map((type) => ({ type }))];
const ANNOTATED = ['runtime/default', 'docker/default', 'localhost/mine', 'unconfined'];
const OTHER_VOLUMES = 'hostPath nfs gitRepo iscsi fc rbd flexVolume';
const HOSTS = ['', 'db'].flatMap((host) => [{ httpGet: { port: 80, host } }, { tcpSocket: { port: 80, host } }]);

const FIELDS: readonly Field[] = [
  ...below(['spec'], {
    hostNetwork: [true, false],
    hostPID: [true, false],
    hostIPC: [true, false],
    hostUsers: [true, false],
    os: [{ name: 'linux' }, { name: 'windows' }],
    'volumes.1': `${VOLUMES} ${OTHER_VOLUMES}`.split(' ').map((type) => ({ name: 'second', [type]: {} })),
    'securityContext.sysctls': [...Object.keys(SYSCTLS), 'kernel.msgmax', 'net.core.somaxconn'].map((name) => [
      { name },
    ]),
  }),
  ...below(['spec', ...CONTAINERS], {
    'securityContext.runAsNonRoot': [undefined, true, false],
    'securityContext.runAsUser': [0, 1000],
    'securityContext.seccompProfile': PROFILES,
    'securityContext.appArmorProfile': PROFILES,
    'securityContext.windowsOptions.hostProcess': [true, false],
    'securityContext.seLinuxOptions': [
      ...[...Object.keys(SELINUX_TYPES), 'spc_t'].map((type) => ({ type })),
      ...['user', 'role', 'level'].map((name) => ({ [name]: 'mine' })),
    ],
  }),
  ...below(CONTAINERS, {
    securityContext: [undefined],
    'securityContext.privileged': [true, false],
    'securityContext.allowPrivilegeEscalation': [undefined, true],
    'securityContext.procMount': ['Default', 'Unmasked'],
    'securityContext.capabilities.add': `${CAPABILITIES} NET_RAW SYS_ADMIN ALL`.split(' ').map((name) => [name]),
    'securityContext.capabilities.drop': [undefined, ['NET_RAW'], ['NET_RAW', 'ALL']],
    ports: [undefined, 0, 80].map((hostPort) => [{ containerPort: 1 }, { containerPort: 2, hostPort }]),
  }),
  ...below(PROBED, Object.fromEntries(HANDLERS.split(' ').map((handler) => [handler, HOSTS]))),
  ...[
    'seccomp.security.alpha.kubernetes.io/pod',
    'container.seccomp.security.alpha.kubernetes.io/a',
    'container.apparmor.security.beta.kubernetes.io/b',
  ].map((key): Field => [['metadata', 'annotations', key], ANNOTATED]),
];

/** A pod that meets the restricted level in every version, with the given settings applied on top. */
function aPod(settings: readonly Setting[]): any {
  const container = (name: string) => ({
    name,
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  });
  const spec = {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container('a'), container('b')],
    initContainers: [container('i')],
    ephemeralContainers: [container('e')],
    volumes: [{ name: 'first', emptyDir: {} }],
  };
  const pod: any = { metadata: { annotations: {} }, spec };
  for (const [path, value] of settings)
    path.slice(0, -1).reduce((inner, name) => (inner[name] ??= {}), pod)[path.at(-1)!] = value;
  return JSON.parse(JSON.stringify(pod));
}

/** Returns the violations that the implementation reports. Throws if the reference model disagrees. */
function agreed(pod: any, level: (typeof LEVELS)[number], [version, minor]: (typeof VERSIONS)[number]): string[] {
  const told = violationsOf(pod, { level, version }).map(({ reason }) => reason.replace(/profiles$/, 'profile'));
  const expected = modelReasons(pod, level, minor);
  if (told.toSorted().join() !== expected.join())
    throw new Error(JSON.stringify({ level, version, told, expected, pod }));
  return told;
}

const singles = FIELDS.flatMap(([path, values]) => values.map((value): Setting => [path, value]));

test('each value of each restricted field matches a reference model in every version, covering all checks', (t) => {
  const pods = singles.map((setting) => aPod([setting]));
  for (const version of VERSIONS) {
    for (const level of LEVELS) {
      const broken = new Set(pods.flatMap((pod) => agreed(pod, level, version)));
      const checks = controlsOf(level, version[1]).map(({ reason }) => reason);
      t.deepEqual([...broken].sort(), checks.sort(), `${level}:${version[0]}`);
    }
  }
});

test('10,000 random pods violate the same checks as in a reference model', (t) => {
  let allowed = 0;
  for (let seed = 1; seed <= 10_000; seed++) {
    const pick = seededPick(seed);
    const settings = Array.from({ length: 1 + pick(8) }, (): Setting => {
      const [path, values] = FIELDS[pick(FIELDS.length)]!;
      return [path, values[pick(values.length)]];
    });
    // These settings change the meaning of other fields, so they are generated often.
    if (pick(4) === 0) settings.push([['spec', 'hostUsers'], false]);
    if (pick(4) === 0) settings.push([['spec', 'os'], { name: 'windows' }]);
    const pod = aPod(settings);
    const version = VERSIONS[seed % VERSIONS.length]!;
    agreed(pod, 'baseline', version);
    if (agreed(pod, 'restricted', version).length === 0) allowed++;
  }
  t.true(allowed > 1_000 && allowed < 9_000, `${allowed} are allowed`);
});
