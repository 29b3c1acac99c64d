/** Supplies the data keys for the `kms` providers of a configuration. */
import type { EncryptionProvider, EncryptionRule } from '../encryption-configuration.js';
import { type DataKeyParts, DataKeys } from './data-keys.js';
import type { KeyService, KeyServicePlace } from './key-service.js';

export type OpenKeyService = (place: KeyServicePlace) => KeyService;

export class KeyServices {
  readonly #open = new Map<string, DataKeys>();
  #taken = '';

  constructor(
    private readonly connect: OpenKeyService,
    private readonly parts: DataKeyParts,
  ) {}

  /**
   * Returns the rules with their KMS keys filled in. Throws an Error if a plugin that is used for the first time fails.
   */
  async resolved(rules: readonly EncryptionRule[]): Promise<readonly EncryptionRule[]> {
    const found: EncryptionRule[] = [];
    for (const { resources, providers } of rules) {
      const known: EncryptionProvider[] = [];
      for (const provider of providers) known.push(await this.#withKeys(provider));
      found.push({ resources, providers: known });
    }
    this.#taken = this.#state();
    return found;
  }

  /**
   * Refreshes all providers. Returns true if their keys, or the choice of write key, changed since the rules were last
   * resolved.
   */
  async look(): Promise<boolean> {
    for (const keys of this.#open.values()) await keys.look();
    return this.#state() !== this.#taken;
  }

  /** The error of the first unhealthy plugin, if there is one. */
  get trouble(): string | undefined {
    return [...this.#open.values()].flatMap(({ trouble }) => trouble ?? [])[0];
  }

  #state(): string {
    return Array.from(this.#open.values(), ({ keys }) => keys.map(({ name }) => name).join()).join(';');
  }

  async #withKeys(provider: EncryptionProvider): Promise<EncryptionProvider> {
    const { service } = provider;
    if (!service) return provider;
    const id = JSON.stringify(service);
    const known = this.#open.get(id);
    if (known) return withKeys(provider, known);
    const made = new DataKeys(service.name, this.connect(service), this.parts);
    await made.start();
    this.#open.set(id, made);
    return withKeys(provider, made);
  }
}

const withKeys = (provider: EncryptionProvider, known: DataKeys): EncryptionProvider => ({
  ...provider,
  keys: known.keys,
  whyExpired: () => known.whyExpired(),
});
