/**
 * The values that must not appear in a bundle, such as those of Secrets. No field that holds one is collected, but an
 * error message or a log line may quote it.
 */
import { REDACTED } from './redact-patterns.js';

/** Shorter values occur in ordinary text. */
const LENGTH_MIN = 6;
/** Longer values, such as Helm's releases, are archives that no message quotes. */
const LENGTH_MAX = 64 * 1_024;
const VALUES_MAX = 500_000;

const base64Of = (text: string): string =>
  Buffer.from(text)
    .toString('base64')
    .replace(/(?<!=)=+$/, '');

export class KnownSecrets {
  /** Indexed by their first characters, so that text is scanned once for all of them. */
  readonly #values = new Map<string, Set<string>>();
  readonly #publicNames = new Set<string>();
  #count = 0;

  get isFull(): boolean {
    return this.#count >= VALUES_MAX;
  }

  /** Adds every string in a JSON value, with its lines and the words in it that are not plain words. */
  add(value: unknown): void {
    if (typeof value === 'object' && value !== null) for (const part of Object.values(value)) this.add(part);
    const text = typeof value === 'number' ? String(value) : value;
    if (typeof text !== 'string' || text.length > LENGTH_MAX) return;
    const words = text.split(/[\s"'=:,;@&]+/).filter((word) => !/^([-/]*[A-Z])?[a-z./_-]*$/.test(word));
    for (const part of new Set([text, ...text.split('\n').map((line) => line.trim()), ...words]))
      if (part.length >= LENGTH_MIN && !/^[\d.]+\.\d+$/.test(part)) this.#addForms(part);
  }

  /** The bundle lists this name anyway, and it is often the value of an environment variable too. */
  allow(name: string): void {
    this.#publicNames.add(name);
  }

  redact(text: string): string {
    let [result, copied] = ['', 0];
    for (let at = 0; at + LENGTH_MIN <= text.length; at++) {
      const length = this.#longestAt(text, at);
      if (length === 0) continue;
      // Values may overlap, so the scan continues inside this one.
      if (at >= copied) result += text.slice(copied, at) + REDACTED;
      copied = Math.max(copied, at + length);
    }
    return result + text.slice(copied);
  }

  #longestAt(text: string, at: number): number {
    let length = 0;
    for (const value of this.#values.get(text.slice(at, at + LENGTH_MIN)) ?? [])
      if (value.length > length && text.startsWith(value, at) && !this.#publicNames.has(value)) length = value.length;
    return length;
  }

  #addForms(text: string): void {
    const forms = [text, JSON.stringify(text).slice(1, -1), encodeURIComponent(text.toWellFormed()), base64Of(text)];
    for (const form of this.isFull ? [] : forms) {
      const prefix = form.slice(0, LENGTH_MIN);
      const values = this.#values.get(prefix) ?? new Set();
      if (!values.has(form)) this.#count++;
      this.#values.set(prefix, values.add(form));
    }
  }
}
