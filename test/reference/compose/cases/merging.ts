/** Several files, with the merge rules of each key. */
import { type OwnCase, type OwnCases, web } from '../own-case.js';

const RESOURCES = `
volumes: {one: , two: }
networks: {front: , back: }
secrets: {a: {file: a}, b: {file: b}}
configs: {a: {file: a}, b: {file: b}}
`;

function merged(base: string, over: string): OwnCase {
  const override = `services:\n  db: {image: db}\n  cache: {image: cache}\n  web:\n${over.replace(/^/gm, '    ')}${RESOURCES}`;
  return web(base, { tree: { 'compose.override.yaml': override, 'a.env': 'A=a\nB=a\n', 'b.env': 'B=b\n' } });
}

export const merging: OwnCases = {
  'merged scalars and commands': merged(
    'user: a\nhostname: a\ncommand: [a, b]\nentrypoint: a\nprivileged: true\nhealthcheck: {test: [CMD, a], retries: 1}',
    'user: b\ncommand: [c]\nprivileged: false\nhealthcheck: {test: b, timeout: 1s}',
  ),
  'merged pairs': merged(
    'environment: [A=1, B=1, C=1]\nlabels: {a: 1, b: 1}\nsysctls: [a=1]\nenv_file: a.env',
    'environment: {B: 2, C: }\nlabels: [b=2, c]\nsysctls: {b: 2}\nenv_file: [b.env, a.env]',
  ),
  'merged lists': merged(
    'dns: a\ncap_add: [A, B]\nexpose: [1]\ntmpfs: /a\nextra_hosts: [a=10.0.0.1]\nsecurity_opt: [a]\ndeploy: {placement: {constraints: [a]}}',
    'dns: [b, a]\ncap_add: [C, A]\nexpose: ["1", 2]\ntmpfs: [/b]\nextra_hosts: {a: 10.0.0.2}\nsecurity_opt: [b]\ndeploy: {placement: {constraints: [a]}}',
  ),
  'merged lists with the same item': merged('security_opt: [a]', 'security_opt: [a]'),
  'merged ports': merged(
    'ports: ["80:80", "81:81", 82]',
    'ports: ["8080:80", {target: 81, published: "81", name: a}, 82/udp]',
  ),
  'merged mounts': merged(
    'volumes: [one:/a:ro, ./b:/b]\nsecrets: [a]\nconfigs: [a]\ndevices: [/dev/a:/dev/x]',
    'volumes: [./c:/c, two:/a/]\nsecrets: [{source: b, target: /run/secrets/a}]\nconfigs: [b, a]\ndevices: [/dev/b:/dev/x]',
  ),
  'merged dependencies': merged(
    'depends_on: {db: {condition: service_healthy, required: false, restart: true}, cache: {condition: service_healthy, required: false}}',
    'depends_on: [db]',
  ),
  'merged conditions': merged(
    'depends_on: {db: {condition: service_started, required: false}}',
    'depends_on: {db: {condition: service_healthy}}',
  ),
  'merged networks': merged('networks: {front: {aliases: [a]}}', 'networks: [front, back]'),
  'merged builds': merged('build: {context: a, args: [A=1], target: a}', 'build: b'),
  'merged builds without a context': merged('build: a', 'build: {args: {B: 2}}'),
  'merged options of one log driver': merged('logging: {driver: a, options: {a: a}}', 'logging: {options: {b: b}}'),
  'merged options of two log drivers': merged(
    'logging: {driver: a, options: {a: a}}',
    'logging: {driver: b, options: {b: b}}',
  ),
  'merged ulimits': merged('ulimits: {a: 1, b: {soft: 1, hard: 2}, c: 1}', 'ulimits: {b: 3, a: {soft: 3, hard: 4}}'),
  'empty keys in an override file': merged(
    'user: a\nports: [80]\ncommand: a\nenvironment: [A=1]',
    'user:\nports:\ncommand:\nenvironment:',
  ),
  'an invalid value that is overridden': merged(
    'mem_limit: $NONE\nstop_grace_period: x',
    'mem_limit: 1g\nstop_grace_period: 1s',
  ),
  '!reset': merged(
    'ports: [80]\nbuild: .\nenvironment: {A: 1, B: 1}\ndepends_on: [db, cache]\nuser: a',
    'ports: !reset []\nbuild: !reset\nenvironment: {A: !reset null}\ndepends_on: {db: !reset }\nhostname: !reset a\ndns: [!reset a, b]',
  ),
  '!override': merged(
    'ports: [80]\nenvironment: [A=1]\nnetworks: [front]',
    'ports: !override\n  - 81\nenvironment: !override {B: 2}\nnetworks: !override [back]',
  ),
  'tags on services and anchors': {
    tree: {
      'compose.yaml':
        'services: {a: {image: a}, b: {image: b, user: b}, c: {image: c, ports: [80]}, d: {image: d, ports: [80]}}',
      'compose.override.yaml':
        'x-p: &p {ports: !override [81]}\nservices: {a: !reset , b: !override {image: c}, c: {<<: *p}, d: *p}',
    },
  },
  'merged resources': {
    tree: {
      'compose.yaml':
        'services: {web: {image: web, volumes: [data:/a]}}\nvolumes: {data: {labels: [a=1]}}\nnetworks: {default: {ipam: {config: [{subnet: 10.0.0.0/24}]}}}\nx-a: {a: 1}',
      'compose.override.yaml':
        'services: {web: }\nvolumes: {data: }\nnetworks: {default: {ipam: {config: [{subnet: 10.0.0.0/24, gateway: 10.0.0.1}, {subnet: 10.0.1.0/24}]}}}\nx-a: {b: 2}',
    },
  },
  'paths in a second file': {
    ...web('', { tree: { 'sub/b.yml': 'services: {web: {build: ., volumes: [./a:/a]}}' } }),
    files: ['compose.yaml', 'sub/b.yml'],
  },
  'several documents in a file': {
    tree: { 'compose.yaml': 'services: {web: {image: a, ports: [80]}}\n---\nservices: {web: {ports: [81]}}\n' },
  },
  'an empty override file': web('', { tree: { 'compose.override.yaml': '# Nothing yet\n' } }),
  'an override file with empty sections': web('', { tree: { 'compose.override.yaml': 'services:\n' } }),
};
