/** `extends` and `include`. */
import { type OwnCases, web } from '../own-case.js';

const common = {
  'lib/common.yml': `
services:
  root: {extends: {file: deep/root.yml, service: root}, user: $A}
  base: {extends: root, build: {target: a}, volumes: [./a:/a], env_file: a.env, ports: [80]}
  unused: {no_such_key: 1}
`,
  'lib/deep/root.yml': 'services: {root: {image: root, volumes: [./b:/b], environment: [R=1]}}',
  'lib/a.env': 'E=lib\n',
  'lib/.env': 'A=lib\n',
  '.env': 'A=main\n',
};

const database = {
  'db/compose.yaml': `
name: other
services:
  db: {image: "db:$A-$B-$COMPOSE_PROJECT_NAME", build: {args: [B]}, environment: [B], env_file: db.env, volumes: [data:/data, ./init:/init], secrets: [key]}
volumes: {data: }
secrets: {key: {file: key.txt}}
x-a: 1
`,
  'db/.env': 'A=db\nB=db\n',
  'db/db.env': 'C=$A-$B\n',
  '.env': 'A=main\n',
};

export const reuse: OwnCases = {
  'extends within a file': {
    tree: {
      'compose.yaml': `
services:
  c: {extends: b, ports: !override [82], user: !reset , profiles: !reset []}
  b: {extends: {service: a}, environment: {B: 2}, ports: [81], command: b}
  d: {extends: c, ports: [83]}
  a: {image: a, user: a, environment: [A=1, B=1], ports: [80], command: a, depends_on: [db], profiles: [base]}
  db: {image: db}
`,
    },
    profiles: ['base'],
  },
  'extends across files': web('extends: {file: lib/common.yml, service: base}\nvolumes: [./c:/c]', { tree: common }),
  'extends of a service with the same name': web('extends: {file: b.yml, service: web}', {
    tree: { 'b.yml': 'services: {web: {user: b}}' },
  }),
  'extends with the same item in both': web(
    'extends: {file: b.yml, service: b}\ncap_add: [A]\ndns: [a]\nextra_hosts: [a=10.0.0.1]',
    {
      tree: { 'b.yml': 'services: {b: {cap_add: [A], dns: [a], extra_hosts: [a=10.0.0.1]}}' },
    },
  ),
  'extends in an override file': web('ports: [79]\nuser: a\ndns: [a]', {
    tree: {
      ...common,
      'compose.override.yaml': 'services: {web: {extends: {file: lib/common.yml, service: base}, dns: !reset []}}',
    },
  }),
  'extends of a service in an earlier file': web('', {
    tree: { 'compose.override.yaml': 'services: {b: {extends: web}}' },
  }),
  'extends in a cycle': { tree: { 'compose.yaml': 'services: {a: {image: a, extends: b}, b: {extends: a}}' } },
  'extends in a cycle of files': web('extends: {file: b.yml, service: b}', {
    tree: { 'b.yml': 'services: {b: {extends: {file: compose.yaml, service: web}}}' },
  }),
  'extends of a missing file': web('extends: {file: none.yml, service: a}'),
  include: {
    tree: {
      ...database,
      'compose.yaml': 'include: [db/compose.yaml]\nservices: {web: {image: "web$B", depends_on: [db]}}',
    },
  },
  'include in long syntax': {
    tree: {
      ...database,
      'compose.yaml': 'include: [{path: [db/compose.yaml, more.yml], project_directory: data, env_file: [b.env]}]',
      'more.yml': 'services: {db: {volumes: [./more:/more]}}',
      'data/db.env': 'C=data\n',
      'b.env': 'B=b\n',
    },
  },
  'include with local changes': {
    tree: {
      ...database,
      'compose.yaml':
        'include: [db/compose.yaml]\nservices: {db: {user: a, volumes: [./own:/own], secrets: !reset []}}\nvolumes: {data: {name: own}}',
      'compose.override.yaml': 'services: {db: {hostname: b}}',
    },
  },
  'extends of an included service': {
    tree: { ...database, 'compose.yaml': 'include: [db/compose.yaml]\nservices: {copy: {extends: db}}' },
  },
  'a file that is included twice': {
    tree: {
      'compose.yaml': 'include: [a/a.yml, b/b.yml]',
      'a/a.yml': 'include: [../c/c.yml]\nservices: {a: {image: a}}',
      'b/b.yml': 'include: [../c/c.yml]\nservices: {b: {image: b}}',
      'c/c.yml': 'services: {c: {build: ., ports: [80], security_opt: [a], deploy: {placement: {constraints: [a]}}}}',
    },
  },
  'two included files with the same service': {
    tree: {
      'compose.yaml': 'include: [a.yml, b.yml]',
      'a.yml': 'services: {a: {image: a, user: a}}',
      'b.yml': 'services: {a: {image: b}}',
    },
  },
  'include in a cycle': { tree: { 'compose.yaml': 'include: [a.yml]', 'a.yml': 'include: [compose.yaml]' } },
  'include of a missing file': { tree: { 'compose.yaml': 'include: [none.yml]' } },
};
