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
import type { KeyService, SealedText } from './key-service.js';

export interface DataKeyParts {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'keepRecord'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** If true, this process only loads the keys that others create. */
  readonly readOnly?: boolean | undefined;
}

const KEY_BYTES = 32;
const ASKED_EVERY_MS = 60_000;
/** The delay before a new key is used for writing. Other processes poll several times within it. */
const SETTLED_MS = 180_000;
/**
 * How long keys may be used for writing after the plugin was last healthy, as in Kubernetes. Revoking a key in the KMS
 * therefore stops writes with it within this time.
 */
const TRUSTED_MS = 180_000;

interface DataKey extends EncryptionKey {
  readonly keyId: string;
  readonly fromMs: number;
}

interface KeptKey {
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
  #trouble = '';

  constructor(
    /** The provider's name in the configuration. */
    private readonly name: string,
    private readonly service: KeyService,
    private readonly parts: DataKeyParts,
  ) {}

  /** All loaded keys, starting with the one that is used for writing. */
  get keys(): readonly EncryptionKey[] {
    const now = this.parts.clock.now();
    const writer = this.#keys.findLast(({ fromMs }) => fromMs <= now) ?? this.#keys[0];
    return writer ? [writer, ...this.#keys.filter((key) => key !== writer)] : [];
  }

  /** The error from the last check, or undefined while the plugin is healthy. */
  get trouble(): string | undefined {
    return this.#trouble || undefined;
  }

  /** Returns why these keys may not be used for writing, or undefined if they may. Reads are never affected. */
  whyExpired(): string | undefined {
    const { clock } = this.parts;
    const lateMs = clock.monotonic() - this.#trustedUntilMs;
    if (lateMs <= 0) return undefined;
    const [now, keyId] = [clock.now(), this.#keys.at(-1)?.keyId ?? ''];
    const hash = `sha256:${createHash('sha256').update(keyId).digest('hex')}`;
    const ended = `expired at ${seconds(now - lateMs)} (current time is ${seconds(now)})`;
    return `encryptedDEKSource with keyID hash ${JSON.stringify(hash)} ${ended}`;
  }

  /** Loads the keys, creating the first one if there is none. Throws an Error if that needs the plugin and it fails. */
  async start(): Promise<void> {
    this.#trustedUntilMs = this.parts.clock.monotonic() + TRUSTED_MS;
    await this.#readOn();
    const isFirst = this.#read === 0 && !this.parts.readOnly;
    if (isFirst) await this.#make(0);
  }

  /**
   * Loads keys that other processes have created, and checks the plugin's health and key id: once per minute, or on
   * every call while it is unhealthy. Keys that are already loaded stay available.
   */
  async look(): Promise<void> {
    const { clock, logger } = this.parts;
    try {
      await this.#readOn();
      const askedMs = clock.monotonic();
      if (askedMs < this.#nextMs) return;
      const keyId = await this.service.currentKeyId();
      if (!this.parts.readOnly && this.#keys.at(-1)?.keyId !== keyId) await this.#make(clock.now() + SETTLED_MS);
      this.#nextMs = askedMs + ASKED_EVERY_MS;
      this.#trustedUntilMs = askedMs + TRUSTED_MS;
      this.#trouble = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#trouble) logger.warn({ error: message }, 'the keys of a key service stay as they were');
      this.#trouble = message;
    }
  }

  #recordAt(index: number): string {
    return `encryption/kms/${this.name}/${index}`;
  }

  async #readOn(): Promise<void> {
    for (;;) {
      const bytes = await this.parts.store.getRecord(this.#recordAt(this.#read));
      if (!bytes) return;
      const kept = JSON.parse(Buffer.from(bytes).toString()) as KeptKey;
      const { keyId, fromMs } = kept;
      const secret = await this.#opened(kept);
      if (secret) this.#keys.push({ name: `${this.name}:${this.#read}`, secret, keyId, fromMs });
      this.#read++;
    }
  }

  /**
   * Decrypts a stored key. One that has a successor may be permanently unavailable, so it is skipped; any read that
   * still needs it fails then.
   */
  async #opened(kept: KeptKey): Promise<Buffer | undefined> {
    try {
      return Buffer.from(await this.service.decrypt(sealedOf(kept)));
    } catch (error) {
      if (!(await this.parts.store.getRecord(this.#recordAt(this.#read + 1)))) throw error;
      this.parts.logger.warn({ error: (error as Error).message }, 'an old key can not be opened');
      return undefined;
    }
  }

  /** Creates the next key. If several processes race, the first write wins and the others load that key. */
  async #make(fromMs: number): Promise<void> {
    const { random, store } = this.parts;
    const { ciphertext, keyId, annotations } = await this.service.encrypt(random.bytes(KEY_BYTES));
    const kept: KeptKey = {
      ciphertext: base64(ciphertext),
      keyId,
      annotations: Object.fromEntries(Object.entries(annotations).map(([key, value]) => [key, base64(value)])),
      fromMs,
    };
    await store.keepRecord(this.#recordAt(this.#read), Buffer.from(JSON.stringify(kept)));
    await this.#readOn();
  }
}

/** Formats a time as Kubernetes does: RFC 3339, in whole seconds. */
const seconds = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '');

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

const sealedOf = ({ ciphertext, keyId, annotations }: KeptKey): SealedText => ({
  ciphertext: Buffer.from(ciphertext, 'base64'),
  keyId,
  annotations: Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [key, Buffer.from(value, 'base64')]),
  ),
});
