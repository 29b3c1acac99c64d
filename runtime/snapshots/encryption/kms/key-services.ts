/** Supplies the data keys for the `kms` providers of a configuration. */
import type { EncryptionProvider, EncryptionRule } from '../encryption-configuration.js';
import { type DataKeysDependencies, DataKeys } from './data-keys.js';
import type { KeyService, KeyServiceConfig } from './key-service.js';

export type OpenKeyService = (config: KeyServiceConfig) => KeyService;

export class KeyServices {
  readonly #open = new Map<string, DataKeys>();
  #resolvedState = '';

  constructor(
    private readonly connect: OpenKeyService,
    private readonly dependencies: DataKeysDependencies,
  ) {}

  /**
   * Returns the rules with their KMS keys filled in. Throws an Error if a plugin that is used for the first time fails.
   */
  async resolve(rules: readonly EncryptionRule[]): Promise<readonly EncryptionRule[]> {
    const found: EncryptionRule[] = [];
    for (const { resources, providers } of rules) {
      const known: EncryptionProvider[] = [];
      for (const provider of providers) known.push(await this.#withKeys(provider));
      found.push({ resources, providers: known });
    }
    this.#resolvedState = this.#state();
    return found;
  }

  /**
   * Refreshes all providers. Returns true if their keys, or the choice of write key, changed since the rules were last
   * resolved.
   */
  async refresh(): Promise<boolean> {
    for (const keys of this.#open.values()) await keys.refresh();
    return this.#state() !== this.#resolvedState;
  }

  /** The error of the first unhealthy plugin, if there is one. */
  get lastError(): string | undefined {
    return [...this.#open.values()].flatMap(({ lastError }) => lastError ?? [])[0];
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
    const made = new DataKeys(service.name, this.connect(service), this.dependencies);
    await made.start();
    this.#open.set(id, made);
    return withKeys(provider, made);
  }
}

const withKeys = (provider: EncryptionProvider, known: DataKeys): EncryptionProvider => ({
  ...provider,
  keys: known.keys,
  writeBlocker: () => known.writeBlocker(),
});
