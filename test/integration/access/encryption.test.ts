/**
 * `--encryption-config` on a real store: the content of its files, key rotation, and the error for a start without the
 * key.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { runTroupe, startTroupe, TroupeProcess } from '../../harness/cluster/troupe-process.js';

const secret = (name: string) => Buffer.alloc(32, name).toString('base64');
const provider = (name: string) => ({ aesgcm: { keys: [{ name, secret: secret(name) }] } });

const MIGRATION = {
  apiVersion: 'storagemigration.k8s.io/v1',
  kind: 'StorageVersionMigration',
  metadata: { name: 'secrets' },
  spec: { resource: { group: '', resource: 'secrets' } },
};

class Place {
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'troupe-encryption-'));
  readonly data = path.join(this.#folder, 'data');
  readonly file = path.join(this.#folder, 'encryption.yaml');

  constructor(private readonly t: ExecutionContext) {
    t.teardown(() => rmSync(this.#folder, { recursive: true, force: true }));
  }

  /** Writes the configuration as JSON, which is valid YAML. */
  start(...keys: string[]): Promise<TroupeProcess> {
    const resources = [{ resources: ['secrets'], providers: [...keys.map(provider), { identity: {} }] }];
    const document = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
    writeFileSync(this.file, JSON.stringify(document));
    return startTroupe(this.t, { data: this.data, flags: ['--encryption-config', this.file] });
  }

  holds(words: string): boolean {
    const store = path.join(this.data, 'store');
    return readdirSync(store).some((name) => readFileSync(path.join(store, name)).includes(words));
  }
}

const kubectl = findKubectl();
const check = kubectl.binary === undefined ? test.skip : test;
const why = kubectl.binary === undefined ? ` (skipped: ${kubectl.why})` : '';

check(
  `the store's files hold no plaintext Secret or private key, and replacing or migrating all Secrets rotates the key${why}`,
  async (t) => {
    const place = new Place(t);
    const first = await place.start('key1');
    await first.kubectl.ok('create secret generic login --from-literal=word=in-the-open');
    await first.kubectl.ok('label secret login team=in-the-label');
    await first.kubectl.ok('create configmap plain --from-literal=word=in-a-config-map');
    await first.stop();
    for (const words of [btoa('in-the-open'), 'in-the-label', 'PRIVATE KEY']) t.false(place.holds(words), words);
    t.true(place.holds('in-a-config-map'));
    const second = await place.start('key2', 'key1');
    await second.kubectl.ok('replace -f -', { input: await second.kubectl.ok('get secrets -A -o json') });
    await second.stop();
    const third = await place.start('key3', 'key2');
    await third.kubectl.ok('create -f -', { input: JSON.stringify(MIGRATION) });
    await third.kubectl.ok('wait storageversionmigration secrets --for condition=Succeeded');
    await third.stop();
    const fourth = await place.start('key3');
    t.is(await fourth.kubectl.ok('get secret login -o jsonpath={.data.word}'), btoa('in-the-open'));
    await fourth.stop();
    await runTroupe(['settings', 'unset', 'encryption-config', '--data', place.data]);
    const refused = await new TroupeProcess({ data: place.data }).ended();
    t.is(refused.code, 1);
    t.regex(
      refused.output,
      /^troupe: cannot decrypt .*secrets?\/.* without the key "key3" of aesgcm: start with --encryption-config FILE/m,
    );
  },
);
