/**
 * Adds encryption to a newly opened store. If keys that it needs are missing, it is rejected before anything is
 * changed.
 */
import type { Clock, Timer } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import type { Random } from '../../process/random.js';
import { type SnapshotStore, StoreUnusableError } from '../snapshot-store.js';
import { encryptedStore } from './encrypted-store.js';
import type { EncryptionRule } from './encryption-configuration.js';
import { assertOthersCanDecrypt, checkRecordedKeys, type PeerKeys, recordKeys } from './recorded-keys.js';
import { KeyRing, type MissingKeyError } from './key-ring.js';
import type { KeyServices, OpenKeyService } from './kms/key-services.js';
import { reencryptRecords } from './secret-records.js';
import { hasAdoptedKey, identifyStoreKey, type StoreKey, storeKeyRule, withStoreKey } from './store-key.js';

/** The configuration file, which may be edited while the process runs. */
export interface EncryptionFile {
  readonly name: string;
  read(): string;
  /** Throws an error with a one-line message if the text is invalid. */
  parse(text: string): readonly EncryptionRule[];
}

export interface EncryptionPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Without it, only the configuration's keys are used. */
  readonly storeKey?: StoreKey;
  /** If true, the store's records are not updated. */
  readonly readOnly?: boolean;
  /** Asks the running hosts and gateways for their keys. */
  readonly findPeerKeys?: (() => Promise<readonly PeerKeys[]>) | undefined;
  /** Overrides how a KMS plugin is reached. The default is gRPC on its socket. */
  readonly keyService?: OpenKeyService;
}

const reloadEveryMs = 10_000;
/** A file that lacks a key is checked again less often, because the check reads the whole store. */
const RESCAN_MS = 60_000;

interface Refusal {
  readonly text: string;
  readonly error: StoreUnusableError;
  readonly untilMs: number;
}

/** How often a process that writes looks whether the store has adopted its store key. */
export const ADOPTION_POLL_MS = 2_000;

/**
 * Returns the encrypting store. The file's keys take precedence over the store key. Throws
 * StoreUnusableError, or the error from `parse`.
 */
export async function openEncryption<S extends SnapshotStore>(
  store: S,
  file: EncryptionFile | undefined,
  ports: EncryptionPorts,
): Promise<S> {
  const encryption = new Encryption(store, file, ports);
  await encryption.start();
  return encryptedStore(store, encryption);
}

async function keyServices(store: SnapshotStore, ports: EncryptionPorts): Promise<KeyServices> {
  const services = await import('./kms/key-services.js');
  const { GrpcKeyService } = await import('./kms/grpc-key-service.js');
  return new services.KeyServices(ports.keyService ?? ((config) => new GrpcKeyService(config, ports)), {
    store,
    ...ports,
  });
}

class Encryption {
  #ring: KeyRing | undefined;
  #text = '';
  #timer: Timer | undefined;
  #closed = false;
  #hasAdoptedKey = false;
  /** The last reload error, which is remembered so that it is logged only once. */
  #lastError = '';
  #refusal: Refusal | undefined;
  /** After a reload, the store is checked once more, for writes with a removed key that the first check has missed. */
  #needsRecheck = false;
  /** Whether the text in effect has passed its last check. */
  #isVerified = true;
  /** Reloads run one at a time. Never rejects. */
  #lastTask: Promise<void> = Promise.resolve();
  /** The missing keys that have been logged. */
  readonly #reportedKeys = new Set<string>();
  #services: KeyServices | undefined;

  constructor(
    private readonly store: SnapshotStore,
    private readonly file: EncryptionFile | undefined,
    private readonly ports: EncryptionPorts,
  ) {}

  get ring(): KeyRing {
    if (!this.#ring) throw new Error('the keys are not loaded yet: call start first');
    return this.#ring;
  }

  get kmsError(): string | undefined {
    return this.#services?.lastError;
  }

  get reloadError(): string | undefined {
    return this.#lastError.split('\n')[0] || undefined;
  }

  async reload(): Promise<void> {
    const { file } = this;
    if (file) await this.#enqueue(() => this.#tryReload(file));
  }

  #enqueue(task: () => Promise<void>): Promise<void> {
    this.#lastTask = this.#lastTask.then(task);
    return this.#lastTask;
  }

  async start(): Promise<void> {
    const { file, store, ports } = this;
    this.#text = file?.read() ?? '';
    this.#hasAdoptedKey = ports.storeKey !== undefined && (await hasAdoptedKey(store, ports.storeKey));
    const ring = await this.#createRing(file?.parse(this.#text) ?? []);
    await checkRecordedKeys(store, ring, file?.name, ports.readOnly);
    await this.#assertPeersCanDecrypt(ring);
    await this.#use(ring);
    this.#scheduleReload();
  }

  /** Any process can decrypt with its store key, so only those that write follow the adoption. */
  get #awaitsAdoption(): boolean {
    const { storeKey, readOnly } = this.ports;
    return storeKey?.secret !== undefined && !readOnly && !this.#hasAdoptedKey;
  }

  /** Builds a key ring that also decrypts with the keys of the current one. */
  async #createRing(rules: readonly EncryptionRule[]): Promise<KeyRing> {
    const ring = await this.#createStartRing(rules);
    return this.#ring ? ring.withReadersOf(this.#ring) : ring;
  }

  /** Builds the key ring that a new process would have. The KMS code is loaded only if a provider needs it. */
  async #createStartRing(rules: readonly EncryptionRule[]): Promise<KeyRing> {
    const { store, ports } = this;
    let known = rules;
    if (rules.some(({ providers }) => providers.some(({ service }) => service))) {
      this.#services ??= await keyServices(store, ports);
      known = await this.#services.resolve(rules);
    }
    const secret = ports.storeKey?.secret;
    if (secret && this.#hasAdoptedKey) return KeyRing.of(withStoreKey(known, secret), ports.random);
    const ring = await KeyRing.of(known, ports.random);
    return secret ? ring.withReadersOf(await KeyRing.of([storeKeyRule(secret)], ports.random)) : ring;
  }

  /** Checks the keys with which this process would start to encrypt. Throws StoreUnavailableError. */
  async #assertPeersCanDecrypt(ring: KeyRing): Promise<void> {
    const { findPeerKeys, storeKey } = this.ports;
    const inUse = new Set(this.#ring?.writers.map(({ fingerprint }) => fingerprint));
    if (storeKey?.secret) inUse.add(identifyStoreKey(storeKey.secret).fingerprint); // Its adoption had this check.
    const fresh = ring.writers.filter(({ fingerprint }) => !inUse.has(fingerprint));
    if (findPeerKeys && fresh.length > 0) await assertOthersCanDecrypt(this.store, fresh, await findPeerKeys());
  }

  /** Switches to a ring. Its keys are recorded in the store before they encrypt anything. */
  async #use(ring: KeyRing): Promise<void> {
    if (!this.ports.readOnly) {
      await recordKeys(this.store, ring.identities);
      await reencryptRecords(this.store, ring);
    }
    this.#ring = ring;
  }

  #scheduleReload(): void {
    if (this.#closed || !(this.file ?? this.#awaitsAdoption)) return;
    this.#timer = this.ports.clock.after(this.#awaitsAdoption ? ADOPTION_POLL_MS : reloadEveryMs, () => {
      void this.#enqueue(() => this.#refresh()).finally(() => this.#scheduleReload());
    });
  }

  async #refresh(): Promise<void> {
    const { file } = this;
    if (this.#awaitsAdoption) await this.#followAdoption();
    if (this.#needsRecheck) this.#isVerified = false;
    if (file) await this.#tryReload(file);
  }

  async #followAdoption(): Promise<void> {
    const { store, file, ports } = this;
    try {
      this.#hasAdoptedKey = await hasAdoptedKey(store, ports.storeKey!);
      if (this.#hasAdoptedKey) await this.#use(await this.#createRing(file?.parse(this.#text) ?? []));
    } catch (error) {
      this.#hasAdoptedKey = false;
      ports.logger.debug({ error: (error as Error).message }, 'failed to follow the adoption of the store key');
    }
  }

  /** Switches to a changed file if a start would accept it. Throws otherwise. */
  async #applyFile(file: EncryptionFile): Promise<void> {
    const text = file.read();
    const isChanged = text !== this.#text;
    if (!isChanged && this.#isVerified) return;
    const ring = await this.#createStartRing(file.parse(text));
    // Otherwise hosts that get the same new file would wait for each other forever.
    this.#ring = this.ring.withReadersOf(ring);
    await this.#assertDecryptsStore(ring, file, text);
    if (isChanged) {
      await this.#assertPeersCanDecrypt(ring);
      await this.#use(ring.withReadersOf(this.ring));
      this.#text = text;
      this.ports.logger.info({ file: file.name }, 'reloaded the encryption configuration');
    }
    this.#isVerified = true;
    this.#needsRecheck = isChanged;
  }

  /** Throws StoreUnusableError if the store needs a key that the file's text lacks. */
  async #assertDecryptsStore(ring: KeyRing, file: EncryptionFile, text: string): Promise<void> {
    const { clock } = this.ports;
    if (this.#refusal?.text === text && clock.monotonic() < this.#refusal.untilMs) throw this.#refusal.error;
    this.#refusal = undefined;
    try {
      // The record keeps the removed keys, because other hosts may still encrypt with them.
      await checkRecordedKeys(this.store, ring, file.name, true);
    } catch (error) {
      if (error instanceof StoreUnusableError) this.#refusal = { text, error, untilMs: clock.monotonic() + RESCAN_MS };
      throw error;
    }
  }

  /** Reloads the file and the KMS keys. If that fails, the current configuration stays in effect. */
  async #tryReload(file: EncryptionFile): Promise<void> {
    try {
      // Also while a changed file cannot be used, because writes stop if the KMS is not checked.
      if (await this.#services?.refresh()) await this.#use(await this.#createRing(file.parse(this.#text)));
      await this.#applyFile(file);
      this.#lastError = '';
      this.#refusal = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#lastError)
        this.ports.logger.warn(
          { file: file.name, error: message },
          'failed to reload the encryption configuration; keeping the current one',
        );
      this.#lastError = message;
    }
  }

  reportUnreadable({ key, message }: MissingKeyError): void {
    if (this.#reportedKeys.has(key)) return;
    this.#reportedKeys.add(key);
    this.ports.logger.warn({ error: message }, 'failed to decrypt part of the change log');
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }
}
