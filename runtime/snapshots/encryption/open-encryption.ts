/**
 * Adds encryption to a newly opened store. If keys that it needs are missing, it is rejected before anything is
 * changed.
 */
import type { Clock, Timer } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import type { Random } from '../../process/random.js';
import type { SnapshotStore } from '../snapshot-store.js';
import { encryptedStore } from './encrypted-store.js';
import type { EncryptionRule } from './encryption-configuration.js';
import { assertOthersCanDecrypt, checkRecordedKeys, type PeerKeys, recordKeys } from './recorded-keys.js';
import { KeyRing, type MissingKeyError } from './key-ring.js';
import type { KeyServices, OpenKeyService } from './kms/key-services.js';
import { reencryptRecords } from './secret-records.js';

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
  /** If true, the store's records are not updated. */
  readonly readOnly?: boolean;
  /** Asks the running hosts and gateways for their keys. */
  readonly findPeerKeys?: (() => Promise<readonly PeerKeys[]>) | undefined;
  /** Overrides how a KMS plugin is reached. The default is gRPC on its socket. */
  readonly keyService?: OpenKeyService;
}

const reloadEveryMs = 10_000;

/**
 * Returns the encrypting store. Without a file, all data must already have been rewritten as plaintext. Throws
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
  /** The last reload error, which is remembered so that it is logged only once. */
  #lastError = '';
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

  async start(): Promise<void> {
    const { file, store, ports } = this;
    this.#text = file?.read() ?? '';
    const ring = await this.#createRing(file?.parse(this.#text) ?? []);
    await checkRecordedKeys(store, ring, file?.name, ports.readOnly);
    await this.#assertPeersCanDecrypt(ring);
    await this.#use(ring);
    if (file) this.#scheduleReload(file);
  }

  /** Builds a key ring. The KMS code is loaded only if a provider needs it, which is rare. */
  async #createRing(rules: readonly EncryptionRule[]): Promise<KeyRing> {
    const { store, ports } = this;
    let known = rules;
    if (rules.some(({ providers }) => providers.some(({ service }) => service))) {
      this.#services ??= await keyServices(store, ports);
      known = await this.#services.resolve(rules);
    }
    return KeyRing.of(known, ports.random, this.#ring);
  }

  /** Checks the keys with which this process would start to encrypt. Throws StoreUnavailableError. */
  async #assertPeersCanDecrypt(ring: KeyRing): Promise<void> {
    const { findPeerKeys } = this.ports;
    const inUse = new Set(this.#ring?.writers.map(({ fingerprint }) => fingerprint));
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

  #scheduleReload(file: EncryptionFile): void {
    if (this.#closed) return;
    this.#timer = this.ports.clock.after(reloadEveryMs, () => {
      void this.#reload(file).finally(() => this.#scheduleReload(file));
    });
  }

  /** Reloads the file and the KMS keys. If that fails, the current configuration stays in effect. */
  async #reload(file: EncryptionFile): Promise<void> {
    const { logger } = this.ports;
    try {
      // Also while a changed file cannot be used, because writes stop if the KMS is not checked.
      if (await this.#services?.refresh()) await this.#use(await this.#createRing(file.parse(this.#text)));
      const text = file.read();
      if (text === this.#text) {
        this.#lastError = '';
        return;
      }
      const ring = await this.#createRing(file.parse(text));
      // Otherwise hosts that get the same new file would wait for each other forever.
      this.#ring = this.ring.withReadersOf(ring);
      await this.#assertPeersCanDecrypt(ring);
      await this.#use(ring);
      this.#text = text;
      this.#lastError = '';
      logger.info({ file: file.name }, 'reloaded the encryption configuration');
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#lastError)
        logger.warn(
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
