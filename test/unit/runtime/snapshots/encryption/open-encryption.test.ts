import test, { type ExecutionContext } from 'ava';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../../runtime/process/turn.js';
import type {
  EncryptionProvider,
  EncryptionRule,
} from '../../../../../runtime/snapshots/encryption/encryption-configuration.js';
import { isEncrypted, keysRecord } from '../../../../../runtime/snapshots/encryption/is-encrypted.js';
import { openEncryption } from '../../../../../runtime/snapshots/encryption/open-encryption.js';
import type { PeerKeys } from '../../../../../runtime/snapshots/encryption/recorded-keys.js';
import { MemoryStore } from '../../../../../runtime/snapshots/memory-store.js';
import { type SnapshotStore, StoreUnusableError } from '../../../../../runtime/snapshots/snapshot-store.js';
import { loadAll, owned, put, revisionOf, text } from '../../../../contract/store-entries.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { adoptStoreKey, type StoreKey } from '../../../../../runtime/snapshots/encryption/store-key.js';

/**
 * Parses a file such as `key2 key1`: both keys can decrypt, and the first encrypts. `-` is the identity provider, and
 * `key1*` is another secret with the name `key1`.
 */
function rulesOf(text: string): readonly EncryptionRule[] {
  if (text === 'broken') throw new Error('FILE: broken');
  const providers = text
    .split(' ')
    .map(
      (name): EncryptionProvider =>
        name === '-'
          ? { kind: 'identity', keys: [] }
          : { kind: 'aesgcm', keys: [{ name: name.replace('*', ''), secret: Buffer.alloc(32, name) }] },
    );
  return [{ resources: ['secrets'], providers }];
}

class Stage {
  readonly clock = new ManualClock();
  readonly raw = new MemoryStore({ clock: this.clock, turn: new SystemTurn(), incarnation: 'a' });
  text = '';
  storeKey: StoreKey = { file: 'store.key', secret: undefined };
  peers = (): readonly PeerKeys[] => [];
  readonly warnings: string[] = [];

  constructor(t: ExecutionContext) {
    t.teardown(() => this.raw.close());
  }

  start(keys?: string): Promise<SnapshotStore> {
    this.text = keys ?? '';
    const file = { name: 'FILE', read: () => this.text, parse: rulesOf };
    const ports = {
      findPeerKeys: async () => this.peers(),
      storeKey: this.storeKey,
      clock: this.clock,
      random: new SystemRandom(),
      logger: { ...silentLogger, warn: (_: object, message: string) => void this.warnings.push(message) },
    };
    return openEncryption(this.raw, keys === undefined ? undefined : file, ports);
  }

  /** The key name in the prefix of the stored object, or undefined for plaintext. */
  async keyOf(name: string): Promise<string | undefined> {
    return /^k8s:enc:aesgcm:v1:([\w-]+):/.exec(text((await this.raw.get('secrets', name))?.bytes) ?? '')?.[1];
  }

  async hasRecordedKeys(): Promise<boolean> {
    return (text(await this.raw.getRecord(keysRecord)) ?? '[]') !== '[]';
  }

  async later(): Promise<void> {
    await this.clock.advance(10_000);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

test('plaintext objects stay readable, and are encrypted on their next write', async (t) => {
  const stage = new Stage(t);
  const token = await owned(stage.raw, 'a', 0, 'secrets');
  await stage.raw.putRecord('certificates/ca', Buffer.from('PEM'));
  const revision = await revisionOf(stage.raw, put(token, 'old', 0, 'clear'), 'secrets');
  const store = await stage.start('key1 -');
  t.is(text((await store.get('secrets', 'old'))?.bytes), 'clear');
  t.true(await store.isOutdated?.('secrets', 'old'));
  await store.commit('secrets', [put(token, 'old', revision, 'clear')]);
  t.false(await store.isOutdated?.('secrets', 'old'));
  t.is(await stage.keyOf('old'), 'key1');
  t.notRegex(text(await stage.raw.getRecord('certificates/ca'))!, /PEM/);
  t.is(text(await store.getRecord('certificates/ca')), 'PEM');
});

test('after a reload the new key encrypts, the old key still decrypts, and records are re-encrypted', async (t) => {
  const stage = new Stage(t);
  const store = await stage.start('key1');
  const token = await owned(store, 'a', 0, 'secrets');
  await store.putRecord('keys/service-accounts', Buffer.from('PEM'));
  const revision = await revisionOf(store, put(token, 'a', 0, 'one'), 'secrets');
  stage.text = 'key2 key1';
  await stage.later();
  t.is(text((await store.get('secrets', 'a'))?.bytes), 'one');
  t.true(await store.isOutdated?.('secrets', 'a'));
  t.regex(text(await stage.raw.getRecord('keys/service-accounts'))!, /^k8s:enc:aesgcm:v1:key2:/);
  await t.throwsAsync(stage.start('key2'), {
    instanceOf: StoreUnusableError,
    message: /secrets\/a .*"key1" of aesgcm: add the original key/,
  });
  await revisionOf(store, put(token, 'a', revision, 'one'), 'secrets');
  const next = await stage.start('key2');
  t.deepEqual(
    (await loadAll(next, undefined, 'secrets')).map(({ bytes }) => text(bytes)),
    ['one'],
  );
  // Log entries that are still encrypted with the old key count as compacted.
  t.deepEqual(await next.readLog('secrets', 0, 100), { kind: 'behind', oldest: revision + 1 });
});

for (const edited of ['key2', 'key1*', '-'])
  test(`a reload refuses the file "${edited}" while an object needs the key that it lacks`, async (t) => {
    const stage = new Stage(t);
    const store = await stage.start('key1');
    const token = await owned(store, 'a', 0, 'secrets');
    await revisionOf(store, put(token, 'a', 0, 'one'), 'secrets');
    stage.text = edited;
    await stage.later();
    t.regex(store.encryptionError!()!, /^cannot decrypt secrets\/a without the key "key1"/);
    await revisionOf(store, put(token, 'b', 0, 'two'), 'secrets');
    stage.text = 'key1';
    t.is(await store.reloadEncryption!(), undefined);
    const next = await stage.start('key1');
    t.is(text((await next.get('secrets', 'b'))?.bytes), 'two');
  });

test('a reload accepts the removal of a key once its objects are rewritten', async (t) => {
  const stage = new Stage(t);
  const store = await stage.start('key1');
  const token = await owned(store, 'a', 0, 'secrets');
  const revision = await revisionOf(store, put(token, 'a', 0, 'one'), 'secrets');
  stage.text = 'key2 key1';
  t.is(await store.reloadEncryption!(), undefined);
  t.is(await store.countOutdated!('secrets'), 1);
  await revisionOf(store, put(token, 'a', revision, 'one'), 'secrets');
  t.is(await store.countOutdated!('secrets'), 0);
  stage.text = 'key2';
  await stage.later();
  await stage.later();
  t.deepEqual(stage.warnings, []);
});

test('a write with a removed key that follows the reload is reported until the key is back', async (t) => {
  const stage = new Stage(t);
  const [store, slow] = [await stage.start('key1'), await stage.start('key1')];
  const token = await owned(store, 'a', 0, 'secrets');
  stage.text = 'key2';
  t.is(await store.reloadEncryption!(), undefined);
  await revisionOf(slow, put(token, 'a', 0, 'one'), 'secrets');
  await stage.later();
  t.regex((await store.reloadEncryption!())!, /without the key "key1"/);
  stage.text = 'key2 key1';
  t.is(await store.reloadEncryption!(), undefined);
});

test('starting without a required key fails with the name of the key and writes nothing', async (t) => {
  const stage = new Stage(t);
  const store = await stage.start('key1');
  const token = await owned(store, 'a', 0, 'secrets');
  for (const name of ['a', 'b', 'c', 'd', 'e']) await revisionOf(store, put(token, name, 0), 'secrets');
  const noted = text(await stage.raw.getRecord('encryption/keys'));
  const message = /^cannot decrypt secrets\/a, .* and 2 more without the key "key1" of aesgcm: start with --encryption/;
  await t.throwsAsync(stage.start(), { instanceOf: StoreUnusableError, message });
  await t.throwsAsync(stage.start('key2 -'), {
    message: /"key1" of aesgcm: add the original key back to the providers in FILE/,
  });
  t.is(text(await stage.raw.getRecord('encryption/keys')), noted);
});

test('a decrypted store forgets its key once its encrypted log entries are compacted', async (t) => {
  const stage = new Stage(t);
  const first = await stage.start('key1');
  const token = await owned(first, 'a', 0, 'secrets');
  const revision = await revisionOf(first, put(token, 'a', 0, 'one'), 'secrets');
  const second = await stage.start('- key1');
  await revisionOf(second, put(token, 'a', revision, 'one'), 'secrets');
  await stage.start();
  t.true(await stage.hasRecordedKeys());
  stage.clock.jump(700_000);
  await revisionOf(second, put(token, 'b', 0, 'two'), 'secrets');
  await revisionOf(second, put(token, 'c', 0, 'two'), 'secrets');
  await stage.start();
  t.false(await stage.hasRecordedKeys());
});

test('a configuration that becomes invalid at runtime is ignored, with one warning', async (t) => {
  const stage = new Stage(t);
  const store = await stage.start('key1');
  const token = await owned(store, 'a', 0, 'secrets');
  stage.text = 'broken';
  await stage.later();
  await stage.later();
  t.deepEqual(stage.warnings, ['failed to reload the encryption configuration; keeping the current one']);
  await revisionOf(store, put(token, 'a', 0), 'secrets');
  t.is(await stage.keyOf('a'), 'key1');
});

test('a host does not encrypt with a key that the running hosts lack', async (t) => {
  const stage = new Stage(t);
  stage.peers = () => [{ process: 'host old' }];
  const refusal = { message: /^host old could not read/ };
  await t.throwsAsync(stage.start('key1'), refusal);
  t.false(await stage.hasRecordedKeys());
  for (const step of ['- key1', 'key1 -', 'key1 key2', 'key2 key1']) await stage.start(step);
  await t.throwsAsync(stage.start('key3 key2 key1'), refusal);
});

const answerOf = (process: string, store: SnapshotStore): PeerKeys => ({ process, keys: store.decryptionKeys!() });

test('a host does not encrypt with a key that other hosts have recorded, but a gateway lacks', async (t) => {
  const stage = new Stage(t);
  const host = await stage.start('- key1');
  stage.peers = () => [answerOf('host a', host), { process: 'gateway g', keys: [] }];
  await t.throwsAsync(stage.start('key1 -'), { message: /^gateway g could not read/ });
});

test('a reloaded key decrypts at once, and encrypts only when all other processes have it', async (t) => {
  const stage = new Stage(t);
  const stores = [await stage.start('key1'), await stage.start('key1')];
  const token = await owned(stage.raw, 'a', 0, 'secrets');
  const hosts = (): PeerKeys[] => stores.map((store, index) => answerOf(`host ${index}`, store));
  const gateway = answerOf('gateway g', stores[0]!);
  stage.peers = () => [...hosts(), gateway];
  stage.text = 'key2 key1';
  await stage.later();
  await revisionOf(stores[0]!, put(token, 'a', 0), 'secrets');
  t.is(await stage.keyOf('a'), 'key1');
  t.is(stage.warnings.length, 2);
  stage.peers = hosts;
  await stage.later();
  await revisionOf(stores[0]!, put(token, 'b', 0), 'secrets');
  t.is(await stage.keyOf('b'), 'key2');
});

test("the store key encrypts from its adoption on, unless the user's file has a key of its own", async (t) => {
  const stage = new Stage(t);
  const secret = Buffer.alloc(32, 7);
  stage.storeKey = { file: 'store.key', secret };
  const store = await stage.start('- key1');
  const token = await owned(store, 'a', 0, 'secrets');
  const keyOfNew = async (name: string): Promise<string | undefined> => {
    await revisionOf(store, put(token, name, 0, name), 'secrets');
    return stage.keyOf(name);
  };
  t.is(await keyOfNew('before'), undefined);
  t.false(await isEncrypted(store));
  await adoptStoreKey(stage.raw, secret);
  await stage.later();
  t.is(await keyOfNew('adopted'), 'troupe-store-key');
  t.true(await isEncrypted(store));
  stage.text = 'key1 -';
  await stage.later();
  t.is(await keyOfNew('own'), 'key1');
  for (const name of ['before', 'adopted', 'own']) t.is(text((await store.get('secrets', name))?.bytes), name);
  stage.storeKey = { file: 'store.key', secret: Buffer.alloc(32, 8) };
  await t.throwsAsync(stage.start('key1'), { instanceOf: StoreUnusableError, message: /store\.key has another key/ });
});
