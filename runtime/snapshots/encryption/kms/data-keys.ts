/**
 * The data encryption keys (DEKs) of a KMS provider. They are stored encrypted by the KMS plugin, so nothing can be
 * read without it, and all processes of a cluster share them. When the plugin rotates its key, a new DEK is created. It
 * is used for writing only after all processes have had time to load it.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../../process/clock.js';
import type { Logger } from '../../../process/logger.js';
import type { Random } from '../../../process/random.js';
import type { SnapshotStore } from '../../snapshot-store.js';
import type { EncryptionKey } from '../encryption-configuration.js';
import type { KeyService, KmsCiphertext } from './key-service.js';

export interface DataKeysDependencies {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** If true, this process only loads the keys that others create. */
  readonly readOnly?: boolean | undefined;
}

const KEY_BYTES = 32;
const STATUS_EVERY_MS = 60_000;
/** The delay before a new key is used for writing. Other processes poll several times within it. */
const ACTIVATION_DELAY_MS = 180_000;
/**
 * How long keys may be used for writing after the plugin was last healthy, as in Kubernetes. Revoking a key in the KMS
 * therefore stops writes with it within this time.
 */
const TRUSTED_MS = 180_000;

interface DataKey extends EncryptionKey {
  readonly keyId: string;
  readonly fromMs: number;
}

interface StoredKey {
  readonly ciphertext: string;
  readonly keyId: string;
  readonly annotations: Readonly<Record<string, string>>;
  /** The time from which the key is used for writing. */
  readonly fromMs: number;
}

export class DataKeys {
  readonly #keys: DataKey[] = [];
  /** The number of key records read so far. */
  #read = 0;
  /** When the plugin's status is next checked. */
  #nextMs = Number.NEGATIVE_INFINITY;
  #trustedUntilMs = Number.NEGATIVE_INFINITY;
  #lastError = '';

  constructor(
    /** The provider's name in the configuration. */
    private readonly name: string,
    private readonly service: KeyService,
    private readonly dependencies: DataKeysDependencies,
  ) {}

  /** All loaded keys, starting with the one that is used for writing. */
  get keys(): readonly EncryptionKey[] {
    const now = this.dependencies.clock.now();
    const writer = this.#keys.findLast(({ fromMs }) => fromMs <= now) ?? this.#keys[0];
    return writer ? [writer, ...this.#keys.filter((key) => key !== writer)] : [];
  }

  /** The error from the last check, or undefined while the plugin is healthy. */
  get lastError(): string | undefined {
    return this.#lastError || undefined;
  }

  /** Returns why these keys may not be used for writing, or undefined if they may. Reads are never affected. */
  writeBlocker(): string | undefined {
    const { clock } = this.dependencies;
    const lateMs = clock.monotonic() - this.#trustedUntilMs;
    if (lateMs <= 0) return undefined;
    const [now, keyId] = [clock.now(), this.#keys.at(-1)?.keyId ?? ''];
    const hash = `sha256:${createHash('sha256').update(keyId).digest('hex')}`;
    const ended = `expired at ${formatTime(now - lateMs)} (current time is ${formatTime(now)})`;
    return `encryptedDEKSource with keyID hash ${JSON.stringify(hash)} ${ended}`;
  }

  /** Loads the keys, creating the first one if there is none. Throws an Error if that needs the plugin and it fails. */
  async start(): Promise<void> {
    this.#trustedUntilMs = this.dependencies.clock.monotonic() + TRUSTED_MS;
    await this.#loadNewKeys();
    const isFirst = this.#read === 0 && !this.dependencies.readOnly;
    if (isFirst) await this.#createKey(0);
  }

  /**
   * Loads keys that other processes have created, and checks the plugin's health and key id: once per minute, or on
   * every call while it is unhealthy. Keys that are already loaded stay available.
   */
  async refresh(): Promise<void> {
    const { clock, logger } = this.dependencies;
    try {
      await this.#loadNewKeys();
      const checkedMs = clock.monotonic();
      if (checkedMs < this.#nextMs) return;
      const keyId = await this.service.currentKeyId();
      if (!this.dependencies.readOnly && this.#keys.at(-1)?.keyId !== keyId)
        await this.#createKey(clock.now() + ACTIVATION_DELAY_MS);
      this.#nextMs = checkedMs + STATUS_EVERY_MS;
      this.#trustedUntilMs = checkedMs + TRUSTED_MS;
      this.#lastError = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#lastError)
        logger.warn({ error: message }, 'failed to refresh keys from the KMS plugin; keeping the current keys');
      this.#lastError = message;
    }
  }

  #recordAt(index: number): string {
    return `encryption/kms/${this.name}/${index}`;
  }

  async #loadNewKeys(): Promise<void> {
    for (;;) {
      const bytes = await this.dependencies.store.getRecord(this.#recordAt(this.#read));
      if (!bytes) return;
      const stored = JSON.parse(Buffer.from(bytes).toString()) as StoredKey;
      const { keyId, fromMs } = stored;
      const secret = await this.#decryptKey(stored);
      if (secret) this.#keys.push({ name: `${this.name}:${this.#read}`, secret, keyId, fromMs });
      this.#read++;
    }
  }

  /**
   * Decrypts a stored key. One that has a successor may be permanently unavailable, so it is skipped; any read that
   * still needs it fails then.
   */
  async #decryptKey(stored: StoredKey): Promise<Buffer | undefined> {
    try {
      return Buffer.from(await this.service.decrypt(toCiphertext(stored)));
    } catch (error) {
      if (!(await this.dependencies.store.getRecord(this.#recordAt(this.#read + 1)))) throw error;
      this.dependencies.logger.warn(
        { error: (error as Error).message },
        'failed to decrypt an old data encryption key',
      );
      return undefined;
    }
  }

  /** Creates the next key. If several processes race, the first write wins and the others load that key. */
  async #createKey(fromMs: number): Promise<void> {
    const { random, store } = this.dependencies;
    const { ciphertext, keyId, annotations } = await this.service.encrypt(random.bytes(KEY_BYTES));
    const stored: StoredKey = {
      ciphertext: base64(ciphertext),
      keyId,
      annotations: Object.fromEntries(Object.entries(annotations).map(([key, value]) => [key, base64(value)])),
      fromMs,
    };
    await store.putRecordIfAbsent(this.#recordAt(this.#read), Buffer.from(JSON.stringify(stored)));
    await this.#loadNewKeys();
  }
}

/** Formats a time as Kubernetes does: RFC 3339, in whole seconds. */
const formatTime = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '');

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

const toCiphertext = ({ ciphertext, keyId, annotations }: StoredKey): KmsCiphertext => ({
  ciphertext: Buffer.from(ciphertext, 'base64'),
  keyId,
  annotations: Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [key, Buffer.from(value, 'base64')]),
  ),
});
