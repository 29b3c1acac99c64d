/** A map in a kubeconfig, such as a cluster or a user. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';

/** A missing field reads as empty. Methods throw one line, without the value, for a field of the wrong type. */
export class KubeconfigEntry {
  constructor(
    private readonly type: string,
    readonly name: string,
    readonly fields: JsonObject,
    readonly file: string,
  ) {}

  text(field: string): string {
    const value = this.fields[field] ?? '';
    if (typeof value !== 'string') throw this.invalid(`${field} must be a string`);
    return value;
  }

  list(field: string): readonly unknown[] {
    const value = this.fields[field] ?? [];
    if (!Array.isArray(value)) throw this.invalid(`${field} must be a list`);
    return value;
  }

  entries(field: string): KubeconfigEntry[] {
    return this.list(field).map((item) => this.#nested(this.type, this.name, item, `each item of ${field}`));
  }

  child(field: string, name: string): KubeconfigEntry {
    return this.#nested(field, name, this.fields[field], field);
  }

  /** A relative path starts at the file that defines the entry. */
  path(field: string): string {
    return path.resolve(path.dirname(this.file), this.text(field));
  }

  /** The content of the file that `field` names, or else of `field-data`. */
  content(field: string): string | undefined {
    if (!this.text(field)) return Buffer.from(this.text(`${field}-data`), 'base64').toString() || undefined;
    try {
      return readFileSync(this.path(field), 'utf8');
    } catch (error) {
      throw this.invalid(`cannot read its ${field}: ${(error as Error).message}`);
    }
  }

  with(fields: JsonObject): KubeconfigEntry {
    return new KubeconfigEntry(this.type, this.name, { ...this.fields, ...fields }, this.file);
  }

  invalid(reason: string): Error {
    return new Error(`the kubeconfig's ${this.type} ${JSON.stringify(this.name)} is invalid: ${reason}`);
  }

  #nested(type: string, name: string, value: unknown, what: string): KubeconfigEntry {
    const fields = value ?? {};
    if (!isJsonObject(fields)) throw this.invalid(`${what} must be a map`);
    return new KubeconfigEntry(type, name, fields, this.file);
  }
}
