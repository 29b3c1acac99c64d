/** Which files a single-node cluster reads after a restore. */
import { globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parseLastStart } from '../../../cli/flags/up/start-flags-of-backup.js';
import { updateRestoredReferences } from '../../../server/process/moved-paths.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { newDataDirectory, runTroupe } from '../../harness/cluster/troupe-process.js';

const UP = 'up --detach --runtime simulated --api 127.0.0.1:0';

function keysOf(...names: string[]): string {
  const keys = names.map((name) => ({ name, secret: Buffer.alloc(32, name).toString('base64') }));
  const resources = [{ resources: ['secrets'], providers: [{ aesgcm: { keys } }] }];
  return JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources });
}

function aMachine(t: ExecutionContext) {
  const root = newDataDirectory();
  const at = (name: string): string => path.join(root, name);
  const troupe = async (line: string): Promise<string> => {
    const { stdout, stderr } = await runTroupe(line.replaceAll('~', root).split(' '));
    return stdout + stderr;
  };
  t.teardown(async () => {
    for (const name of ['data', 'first', 'second']) if (runningCluster(at(name))) await troupe(`down --data ~/${name}`);
    rmSync(root, { recursive: true });
  });
  return { at, troupe, write: (name: string, text: string) => writeFileSync(at(name), text, { mode: 0o600 }) };
}

test.serial("after a restore in place, the cluster reads the user's files, unless they lack a key", async (t) => {
  const { at, troupe, write } = aMachine(t);
  const flags = () => parseLastStart(at('data'))!;
  write('keys.json', keysOf('a'));
  write('tokens.csv', 'token-of-alice-0123456789,alice,1\n');
  write('troupe.yaml', `token-auth-file: ${at('tokens.csv')}\n`);
  await troupe(`${UP} --data ~/data --config ~/troupe.yaml --encryption-config ~/keys.json`);
  await troupe('backup save ~/backup --data ~/data');
  write('keys.json', keysOf('b', 'a'));
  t.notRegex(await troupe('restore ~/backup --data ~/data --yes'), /Warning: --/);
  t.like(flags(), { '--token-auth-file': [at('tokens.csv')], '--encryption-config': [at('keys.json')] });

  write('troupe.yaml', 'enable-admission-plugins: AlwaysPullImages\n');
  await troupe('restart --data ~/data');
  t.like(flags(), { '--token-auth-file': undefined, '--enable-admission-plugins': ['AlwaysPullImages'] });

  await troupe('down --data ~/data');
  write('keys.json', keysOf('b'));
  t.regex(await troupe('restore ~/backup --data ~/data'), /copy \S+, because \S+keys.json cannot decrypt/);
  t.regex(flags()['--encryption-config']![0]!, /cluster-backup/);
  t.like(flags(), { '--token-auth-file': undefined, '--enable-admission-plugins': ['AlwaysPullImages'] });
});

test.serial('a restored cluster starts after its data directory is renamed', async (t) => {
  const { at, troupe, write } = aMachine(t);
  const keyFileIn = (name: string) => parseLastStart(at(name))!['--encryption-config'];
  write('keys.json', keysOf('a'));
  await troupe(`${UP} --data ~/data --encryption-config ~/keys.json`);
  await troupe('backup save ~/backup --data ~/data');
  await troupe('down --data ~/data');
  t.regex(await troupe('restore ~/backup --data ~/first --key-file ~/keys.json'), /now reads the backup's copy/);
  await troupe('down --data ~/first');
  renameSync(at('first'), at('second'));
  for (const start of ['--config ~/second/cluster-backup/up.yaml', '--data ~/second']) {
    await troupe(`up --detach ${start}`);
    t.deepEqual(keyFileIn('second'), globSync(at('second/cluster-backup/settings-*/*')));
    await troupe('down --data ~/second');
  }
});

test('the references between restored files follow their data directory', (t) => {
  const { at, write } = aMachine(t);
  const copy = 'cluster-backup/settings-1/setting-authorization-config';
  mkdirSync(path.dirname(at(`second/${copy}`)), { recursive: true });
  write(`second/${copy}.0`, '{}');
  write(`second/${copy}.1`, JSON.stringify({ kubeConfigFile: at(`first/${copy}.0`) }));
  updateRestoredReferences(at('second'));
  t.deepEqual(JSON.parse(readFileSync(at(`second/${copy}.1`), 'utf8')), { kubeConfigFile: at(`second/${copy}.0`) });
});
