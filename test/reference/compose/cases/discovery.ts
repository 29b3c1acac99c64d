/** Which files, variables, name and profiles a project has. */
import { type OwnCase, type OwnCases, web } from '../own-case.js';

const image = (name: string) => `services: {web: {image: "${name}", volumes: [./data:/data]}}`;
const user = (name: string) => `services: {web: {user: "${name}"}}`;
const named = (...names: string[]): OwnCase => ({
  tree: Object.fromEntries(names.map((name) => [name, name.includes('override') ? user(name) : image(name)])),
});
const tagged = {
  'compose.yaml': image('$A-$B-$C'),
  '.env': 'A=env\nB=env\n',
  'a.env': 'A=a\nC=a\n',
  'b.env': 'C=b$A\n',
};
const withName = { 'compose.yaml': `name: My.Shop$N\n${image('$COMPOSE_PROJECT_NAME')}` };
const profiled = {
  'compose.yaml': `
services:
  web: {image: web, depends_on: {debug: {condition: service_started, required: false}}}
  debug: {image: debug, profiles: [debug, all], volumes: [dumps:/dumps], networks: [tools]}
  seed: {image: seed, profiles: [seed]}
volumes: {dumps: }
networks: {tools: }
`,
};

export const discovery: OwnCases = {
  'docker-compose.yaml': named('docker-compose.yaml'),
  'both old file names': named('docker-compose.yaml', 'docker-compose.yml'),
  'an old and a new file name': named('compose.yml', 'docker-compose.yml'),
  'both new file names': named('compose.yml', 'compose.yaml'),
  'an old override file': named('compose.yaml', 'docker-compose.override.yaml', 'docker-compose.override.yml'),
  'several override files': named(
    'docker-compose.yml',
    'compose.override.yaml',
    'compose.override.yml',
    'docker-compose.override.yml',
  ),
  'an override file beside a named file': {
    ...named('compose.yaml', 'compose.override.yaml'),
    files: ['compose.yaml'],
  },
  'a file in a parent directory': { tree: { ...tagged, 'a/b/.env': 'A=below\nC=below\n' }, workingDirectory: 'a/b' },
  'a named file in another directory': {
    tree: { 'sub/a.yml': image('$A$B'), 'sub/.env': 'A=sub', '.env': 'A=a\nB=b' },
    files: ['sub/a.yml'],
  },
  'a project directory': { tree: { ...tagged, 'sub/.env': 'A=sub' }, files: ['compose.yaml'], projectDirectory: 'sub' },
  'a project directory without a named file': {
    tree: { ...tagged, 'sub/compose.yml': image('sub') },
    projectDirectory: 'sub',
  },
  'standard input': { tree: { '-': image('$A'), '.env': 'A=a' }, files: ['-'] },
  'standard input and a file': { tree: { '-': image('a'), 'sub/b.yml': user('b') }, files: ['-', 'sub/b.yml'] },
  COMPOSE_FILE: {
    tree: { 'sub/a.yml': image('a'), 'b.yml': user('b') },
    environment: { COMPOSE_FILE: 'sub/a.yml:b.yml' },
  },
  'COMPOSE_FILE in .env': {
    tree: {
      'sub/a.yml': image('$A'),
      'b.yml': user('b'),
      'sub/.env': 'A=a',
      '.env': 'COMPOSE_PATH_SEPARATOR=;\nCOMPOSE_FILE=sub/a.yml;b.yml',
    },
  },
  'the environment over .env': { tree: tagged, environment: { A: 'own', B: '' } },
  'named variable files': { tree: tagged, envFiles: ['a.env', 'b.env'] },
  COMPOSE_ENV_FILES: { tree: tagged, environment: { COMPOSE_ENV_FILES: 'a.env,b.env' } },
  COMPOSE_DISABLE_ENV_FILE: { tree: tagged, environment: { COMPOSE_DISABLE_ENV_FILE: 'true' } },
  'a directory named .env': { tree: { 'compose.yaml': image('a'), '.env/pyvenv.cfg': '' } },
  PWD: web('volumes: [$PWD/a:/a]'),
  'a name from the directory': {
    tree: { '_My App.2/compose.yaml': image('$COMPOSE_PROJECT_NAME') },
    workingDirectory: '_My App.2',
  },
  'a name in the file': { tree: withName, environment: { N: '2' } },
  'a name in two files': { tree: { ...withName, 'compose.override.yaml': 'name: later' } },
  'a name in .env': { tree: { ...withName, '.env': 'COMPOSE_PROJECT_NAME=from_env' } },
  'a given name': { tree: withName, name: 'given', environment: { COMPOSE_PROJECT_NAME: 'other' } },
  'no profile': { tree: profiled },
  'a profile': { tree: profiled, profiles: ['debug'], environment: { COMPOSE_PROFILES: 'seed' } },
  'all profiles': { tree: profiled, profiles: ['*'] },
  'COMPOSE_PROFILES in .env': { tree: { ...profiled, '.env': 'COMPOSE_PROFILES=seed, all' } },
  'a disabled service with faults': {
    tree: {
      'compose.yaml': 'services: {web: {image: web}, off: {profiles: [off], env_file: none.env, depends_on: [none]}}',
    },
  },
};
