import test, { type ExecutionContext } from 'ava';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../../runtime/process/turn.js';
import type { EncryptionRule } from '../../../../../runtime/snapshots/encryption/encryption-configuration.js';
import type { KeyService } from '../../../../../runtime/snapshots/encryption/kms/key-service.js';
import { openEncryption } from '../../../../../runtime/snapshots/encryption/open-encryption.js';
import { MemoryStore } from '../../../../../runtime/snapshots/memory-store.js';
import type { SnapshotStore } from '../../../../../runtime/snapshots/snapshot-store.js';
import { owned, put, revisionOf, text } from '../../../../contract/store-entries.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

/** Encrypts by adding a number to each byte. */
class Service implements KeyService {
  key = 1;
  isAway = false;
  /** Keys that the service has destroyed. */
  readonly gone: number[] = [];
  calls = 0;

  #look(): void {
    this.calls++;
    if (this.isAway) throw new Error('it is away');
  }

  async currentKeyId(): Promise<string> {
    this.#look();
    return String(this.key);
  }

  async encrypt(clear: Uint8Array) {
    this.#look();
    return { ciphertext: clear.map((byte) => byte + this.key), keyId: String(this.key), annotations: {} };
  }

  async decrypt({ ciphertext, keyId }: Awaited<ReturnType<Service['encrypt']>>): Promise<Uint8Array> {
    this.#look();
    if (this.gone.includes(Number(keyId))) throw new Error(`there is no key ${keyId}`);
    return ciphertext.map((byte) => byte - Number(keyId));
  }
}

function started(t: ExecutionContext) {
  const clock = new ManualClock();
  const raw = new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' });
  t.teardown(() => raw.close());
  const service = new Service();
  const place = { name: 'cloud', socket: '/kms.sock', timeoutMs: 3_000 };
  const rules: readonly EncryptionRule[] = [
    { resources: ['secrets'], providers: [{ kind: 'kms', keys: [], service: place }] },
  ];
  const file = { name: 'FILE', read: () => 'kms', parse: () => rules };
  const ports = { clock, random: new SystemRandom(), logger: silentLogger, keyService: () => service };
  const open = (readOnly = false) => openEncryption(raw, file, { ...ports, readOnly });
  const later = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += 10_000) {
      await clock.advance(10_000);
      for (let i = 0; i < 5; i++) await new Promise(setImmediate);
    }
  };
  const storedText = async (name: string) => text((await raw.get('secrets', name))?.bytes) ?? '';
  return { raw, service, file, open, later, storedText };
}

test('the KMS decrypts the data keys, and is not called for each object', async (t) => {
  const { raw, service, open, storedText } = started(t);
  const store: SnapshotStore = await open();
  const token = await owned(store, 'a', 0, 'secrets');
  const { calls } = service;
  for (const name of ['a', 'b']) await revisionOf(store, put(token, name, 0, 'clear'), 'secrets');
  t.is(service.calls, calls);
  t.regex(await storedText('a'), /^k8s:enc:kms:v2:cloud:0:/);
  t.notRegex(await storedText('a'), /clear/);
  const other: SnapshotStore = await open(true);
  t.is(text((await other.get('secrets', 'b'))?.bytes), 'clear', 'another process can read the object');
  service.isAway = true;
  t.is(text((await store.get('secrets', 'a'))?.bytes), 'clear', 'decrypted keys stay usable');
  await t.throwsAsync(open(), { message: 'it is away' });
  t.truthy(await raw.getRecord('encryption/kms/cloud/0'));
});

test('three minutes after the KMS was last healthy, encrypted writes are blocked but reads work', async (t) => {
  const { service, open, later } = started(t);
  const store: SnapshotStore = await open();
  const token = await owned(store, 'a', 0, 'secrets');
  await revisionOf(store, put(token, 'a', 0, 'clear'), 'secrets');
  await later(600_000);
  service.isAway = true;
  await later(120_000);
  t.is(store.writeBlocker?.('secrets'), undefined);
  t.is(store.kmsError?.(), 'it is away');
  await later(70_000);
  const why = store.writeBlocker?.('secrets') ?? '';
  t.regex(why, /^encryptedDEKSource with keyID hash "sha256:6b86b2\w+" expired at \S+:\d\dZ \(current time is \S+Z\)$/);
  t.is(store.writeBlocker?.('configmaps'), undefined, 'unencrypted types are not blocked');
  t.is(text((await store.get('secrets', 'a'))?.bytes), 'clear');
  service.isAway = false;
  await later(10_000);
  t.is(store.writeBlocker?.('secrets'), undefined, 'an unhealthy KMS is checked every ten seconds');
  t.is(store.kmsError?.(), undefined);
});

test('after a KMS key rotation, all processes can read with the new key before any writes with it', async (t) => {
  const { service, open, later, storedText } = started(t);
  const store: SnapshotStore = await open();
  const other: SnapshotStore = await open(true);
  const token = await owned(store, 'a', 0, 'secrets');
  const revision = await revisionOf(store, put(token, 'a', 0, 'one'), 'secrets');
  service.key = 2;
  await later(120_000);
  await revisionOf(store, put(token, 'b', 0, 'two'), 'secrets');
  t.regex(await storedText('b'), /^k8s:enc:kms:v2:cloud:0:/);
  await later(180_000);
  t.true(await store.isOutdated?.('secrets', 'a'));
  await revisionOf(store, put(token, 'c', 0, 'three'), 'secrets');
  t.regex(await storedText('c'), /^k8s:enc:kms:v2:cloud:1:/);
  t.is(text((await other.get('secrets', 'c'))?.bytes), 'three');

  service.gone.push(1);
  await t.throwsAsync(open(), { message: /cannot decrypt secrets\/a.* without the key "cloud" of kms/ });
  await revisionOf(store, put(token, 'a', revision, 'one'), 'secrets');
  const b = await store.get('secrets', 'b');
  await revisionOf(store, put(token, 'b', b!.revision, 'two'), 'secrets');
  t.is(text((await (await open()).get('secrets', 'a'))?.bytes), 'one');
});

test('encrypted writes continue while a changed file cannot be used', async (t) => {
  const { file, open, later } = started(t);
  const store: SnapshotStore = await open();
  file.read = () => {
    throw new Error('failed to read FILE');
  };
  await later(200_000);
  t.is(store.writeBlocker?.('secrets'), undefined);
});
