import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { directoryCycles, fileCycles, filesLoadedWith } from '../harness/import-cycles.js';
import {
  brokenArrows,
  importsOf,
  packageOf,
  root,
  type SourceFile,
  sourceFiles,
  unportedUses,
  withoutComments,
} from '../harness/source-rules.js';

const files = sourceFiles();

interface Package {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

const { dependencies, devDependencies } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')) as Package;
const direct = [...Object.keys(dependencies), ...Object.keys(devDependencies)];
const page = readFileSync(path.join(root, 'docs', 'development', 'dependencies.md'), 'utf8');
const namedIn = (text: string): string[] => [...text.matchAll(/^\| `([^`]+)` \|/gm)].map(([, name]) => name!);

test('imports follow the allowed directions, and restricted packages are imported only where allowed', (t) => {
  t.true(files.length > 100, 'the sources were found');
  t.deepEqual(files.flatMap(brokenArrows), []);
});

const DOCKER_DRIVER = /^node-agent\/(containers\/docker[/-]|root-work\/contained-root\.)/;
/** A type and its text form, which machine.json stores. */
const DOCKER_ADDRESS = 'node-agent/containers/docker-address.js';
/** Docker's wiring, and the node container, which only Docker can run. */
const DOCKER_USERS = [
  'server/node/runtimes/docker-',
  'server/lifecycle/docker-cleanup.ts',
  'server/node/container/',
  'server/lifecycle/container-node-cleanup.ts',
  'cli/commands/node-container/',
];
const outsideDocker = files.filter(({ name }) => !/^(test|bench|tools)\//.test(name) && !DOCKER_DRIVER.test(name));

test("only Docker's wiring imports the Docker driver", (t) => {
  const importsDriver = ({ name, text }: SourceFile) =>
    importsOf(text)
      .map((target) => path.posix.join(path.posix.dirname(name), target))
      .some((target) => DOCKER_DRIVER.test(target) && target !== DOCKER_ADDRESS);
  const importers = outsideDocker.filter(importsDriver).map(({ name }) => name);
  const places = importers.map((name) => DOCKER_USERS.find((place) => name.startsWith(place)) ?? name);
  t.deepEqual([...new Set(places)].sort(), DOCKER_USERS.toSorted());
});

test('the agent and the control plane name Docker in no message outside its driver', (t) => {
  const shared = outsideDocker.filter(({ name }) =>
    /^(node-agent|runtime|actors|admission|gateway|features\/(?!helm|manifests)\w+)\//.test(name),
  );
  const naming = shared.filter(({ text }) => /\bDocker\b/.test(withoutComments(text))).map(({ name }) => name);
  t.deepEqual(naming, []);
});

/** The directories whose code runs beside an open store, or in a fleet's supervisor. */
const SERVERS =
  /^(schemas|health|networking|bus|runtime|admission|actors|node-agent|gateway|client|features|migrations|server|fleet)\//;

test('the servers start programs only through runtime/programs', (t) => {
  const importers = files.filter(
    ({ name, text }) => SERVERS.test(name) && importsOf(text).some((target) => /^(node:)?child_process$/.test(target)),
  );
  t.deepEqual([...new Set(importers.map(({ name }) => path.posix.dirname(name)))], ['runtime/programs']);
});

test("what a fleet's installed version runs loads no LMDB, which that version lacks", (t) => {
  const loadsLmdb = (entry: string): boolean => {
    const loaded = filesLoadedWith(entry, files);
    t.not(loaded.length, 0, entry);
    return loaded.some(({ text }) => /^import (?!type )[^;]* from 'lmdb';/m.test(text));
  };
  const entries = [
    'cli/commands/backup/export-cluster.ts',
    'cli/commands/backup/snapshots.ts',
    'fleet/supervisor/run.ts',
    'fleet/upgrade/finish-upgrade.ts',
    'fleet/upgrade/upgrade.ts',
    'server/cluster/gateway.ts',
    'server/cluster/host.ts',
    'server/cluster/node.ts',
  ];
  t.deepEqual(entries.filter(loadsLmdb), []);
  t.true(loadsLmdb('server/embedded/embedded-store.ts'));
});

test('there are no runtime import cycles between files or directories', (t) => {
  const product = files.filter(({ name }) => !/^(test|bench)\//.test(name));
  t.deepEqual(fileCycles(product), []);
  t.deepEqual(directoryCycles(product), []);
});

test('import cycles are detected across several files, but not through type-only imports', (t) => {
  const cycle = (last: string) => [
    { name: 'server/a/one.ts', text: "import { x } from '../b/two.js';" },
    { name: 'server/b/two.ts', text: "await import('../c/three.js');" },
    { name: 'server/c/three.ts', text: last },
  ];
  t.is(fileCycles(cycle("import { x } from '../a/one.js';")).length, 1);
  t.deepEqual(fileCycles(cycle("import { x } from '../a/other.js';")), []);
  t.deepEqual(directoryCycles(cycle("import { x } from '../a/other.js';")), [
    'server/a → server/b → server/c → server/a',
  ]);
  t.deepEqual(directoryCycles(cycle("import type { X } from '../a/one.js';")), []);
});

test('time, randomness and the environment are accessed only through ports', (t) => {
  t.deepEqual(files.flatMap(unportedUses), []);
});

test('forbidden imports, restricted packages and uses that bypass the ports are detected', (t) => {
  const file = (name: string, text: string) => ({ name, text });
  t.is(brokenArrows(file('schemas/a.ts', "import { x } from '../bus/bus.js';")).length, 1);
  t.is(brokenArrows(file('actors/controllers/a.ts', "import type {\n  X,\n} from '../scheduler/x.js';")).length, 1);
  t.is(brokenArrows(file('gateway/verbs/a.ts', "const { x } = await import('../../actors/x.js');")).length, 1);
  t.is(brokenArrows(file('cli/a.ts', "import Docker from 'dockerode';")).length, 1);
  t.deepEqual(
    brokenArrows(file('actors/controllers/a.ts', "export { x } from '../../runtime/x.js';\nimport './y.js';")),
    [],
  );
  t.deepEqual(
    unportedUses(file('actors/a.ts', '// Date.now()\n/* setTimeout */\nconst a = 1;\nconst b = Date.now();')),
    ['actors/a.ts:4 uses Date.now'],
  );
  t.deepEqual(unportedUses(file('runtime/process/clock.ts', 'setTimeout(f)')), []);
});

const mayImport = (name: string, target: string): boolean =>
  brokenArrows({ name, text: `import './${path.posix.relative(path.posix.dirname(name), target)}';` }).length === 0;

test('a feature may be imported by the list and by commands, but not by the core or another feature', (t) => {
  const allowed = ['server/features.ts', 'cli/a.ts', 'features/helm/b/a.ts'];
  const refused = ['gateway/a.ts', 'server/wiring/a.ts', 'fleet/a.ts', 'features/logs/a.ts', 'features/feature.ts'];
  t.deepEqual(
    [...allowed, ...refused].filter((name) => mayImport(name, 'features/helm/x.js')),
    allowed,
  );
  t.true(mayImport('features/helm/a.ts', 'server/process/x.js'));
  t.false(mayImport('features/helm/a.ts', 'server/wiring/x.js'));
  t.false(mayImport('server/process/a.ts', 'server/features.js'));
});

test('a command is imported only by its own files, and by those that list commands', (t) => {
  const allowed = ['cli/commands/up/a/a.ts', 'cli/commands/process-commands.ts', 'cli/all-commands.ts', 'test/a.ts'];
  const refused = ['cli/commands/down/a.ts', 'cli/commands/upgrade/a.ts', 'cli/flags/a.ts', 'cli/a.ts', 'chaos/a.ts'];
  t.deepEqual(
    [...allowed, ...refused].filter((name) => mayImport(name, 'cli/commands/up/x.js')),
    allowed,
  );
  t.false(mayImport('cli/commands/down/a.ts', 'cli/commands/process-commands.js'));
  t.false(mayImport('cli/commands/down/a.ts', 'cli/all-commands.js'));
});

test('no server loads the chaos engine, or the part of a feature that runs in commands', (t) => {
  const importers = ['cli/commands/backup/a.ts', 'features/backups/node/a.ts', 'server/features.ts', 'fleet/a.ts'];
  for (const target of ['features/backups/client/x.js', 'chaos/x.js'])
    t.deepEqual(
      importers.filter((name) => mayImport(name, target)),
      ['cli/commands/backup/a.ts'],
    );
});

test('a reader of old data may import, and be imported by, the same directories as the one that it serves', (t) => {
  t.true(mayImport('schemas/a.ts', 'migrations/readers/schemas/x.js'));
  t.true(mayImport('migrations/readers/fleet/a.ts', 'server/x.js'));
  t.false(mayImport('schemas/a.ts', 'migrations/readers/fleet/x.js'));
  t.false(mayImport('migrations/readers/schemas/a.ts', 'runtime/x.js'));
  t.false(mayImport('runtime/a.ts', 'migrations/steps/x.js'));
});

test('every imported package is a direct dependency', (t) => {
  const imported = new Set(
    files
      .flatMap(({ text }) => importsOf(text))
      .filter((target) => !/^(\.|node:|troupe\/sdk$)/.test(target))
      .map(packageOf),
  );
  t.deepEqual(
    [...imported].filter((name) => !direct.includes(name)),
    [],
  );
});

test('the package depends on nothing but native code, because the rest is in its bundle', (t) => {
  t.deepEqual(Object.keys(dependencies), ['lmdb']);
});

test('every package that production code imports is documented as a runtime dependency', (t) => {
  const [, atRunTime] = page.split(/^## /m);
  const atBuildTime = /^(test|bench|tools)\//;
  const imported = files
    .filter(({ name }) => !atBuildTime.test(name))
    .flatMap(({ text }) => importsOf(text.replace(/import type [^;]*;/g, '')));
  t.deepEqual(
    imported.map(packageOf).filter((name) => direct.includes(name) && !namedIn(atRunTime!).includes(name)),
    [],
  );
});

test('docs/development/dependencies.md has one line for each direct dependency and none for others', (t) => {
  t.deepEqual(namedIn(page).toSorted(), direct.toSorted());
});
