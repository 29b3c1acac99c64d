/** Collects the validation errors of a document, so that all of them are reported at once. */

/** The message has one line per problem, with the path of its field. */
export class ConfigurationError extends Error {
  override readonly name = 'ConfigurationError';

  constructor(readonly problems: readonly string[]) {
    super(problems.join('\n'));
  }
}

export class FieldErrors {
  readonly #problems: string[] = [];

  add(path: string, problem: string): void {
    this.#problems.push(path === '' ? problem : `${path}: ${problem}`);
  }

  /**
   * Returns the fields of an optional object. Unknown fields are errors, because a typo could leave data unencrypted.
   */
  fields(value: unknown, path: string, known: readonly string[]): Readonly<Record<string, unknown>> {
    if (value === null || value === undefined) return {};
    if (typeof value !== 'object' || Array.isArray(value)) {
      this.add(path, 'must be an object');
      return {};
    }
    for (const name of Object.keys(value))
      if (!known.includes(name)) this.add(path === '' ? name : `${path}.${name}`, 'unknown field');
    return Object.fromEntries(Object.entries(value));
  }

  list(value: unknown, path: string): readonly unknown[] {
    if (value === null || value === undefined) return [];
    if (Array.isArray(value)) return value;
    this.add(path, 'must be a list');
    return [];
  }

  /** Throws ConfigurationError. */
  throwIfAny(): void {
    if (this.#problems.length > 0) throw new ConfigurationError(this.#problems);
  }
}
