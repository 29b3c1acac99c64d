/**
 * Reads the fields of a hand-written document. Unknown fields and wrong types are collected as problems with their
 * paths, in Kubernetes' wording.
 */
import type { FieldError } from '../../errors.js';
import { typeInvalid } from '../../meta/field-errors.js';

export type Fields = Readonly<Record<string, unknown>>;

export const child = (path: string, name: string): string => (path ? `${path}.${name}` : name);

export class FieldReader {
  readonly problems: string[] = [];

  report(problem: string): void {
    this.problems.push(problem);
  }

  /** Returns undefined, so that a reader can return the call's result. */
  reject(...errors: readonly FieldError[]): undefined {
    for (const { field, message } of errors) this.report(`${field}: ${message}`);
  }

  /** Returns an empty object for an absent value. `known` lists the allowed field names. */
  fields(value: unknown, path: string, known: readonly string[]): Fields {
    if (value === undefined || value === null) return {};
    if (typeof value !== 'object' || Array.isArray(value)) {
      this.reject(typeInvalid(path || 'the configuration', value, 'must be an object'));
      return {};
    }
    for (const name in value) {
      if (!known.includes(name)) this.report(`strict decoding error: unknown field "${child(path, name)}"`);
    }
    return value as Fields;
  }

  list(value: unknown, path: string): readonly unknown[] {
    return this.#typed(value, path, [], 'must be a list', Array.isArray) as readonly unknown[];
  }

  text(value: unknown, path: string, fallback = ''): string {
    return this.#typed(value, path, fallback, 'must be a string', (item) => typeof item === 'string');
  }

  texts(value: unknown, path: string): readonly string[] {
    return this.list(value, path).map((text, i) => this.text(text, `${path}[${i}]`));
  }

  flag(value: unknown, path: string, fallback = false): boolean {
    return this.#typed(value, path, fallback, 'must be true or false', (item) => typeof item === 'boolean');
  }

  wholeNumber(value: unknown, path: string, fallback = 0): number {
    return this.#typed(value, path, fallback, 'must be a whole number', Number.isInteger);
  }

  #typed<T>(value: unknown, path: string, fallback: T, reason: string, isValid: (value: unknown) => boolean): T {
    if (value === undefined || value === null) return fallback;
    if (isValid(value)) return value as T;
    this.reject(typeInvalid(path, value, reason));
    return fallback;
  }
}
