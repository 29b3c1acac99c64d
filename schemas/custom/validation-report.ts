/** Collects the result of validating a value: deduplicated errors with Kubernetes' messages, and a match score. */
import { Meter } from '../cel/values/meter.js';
import type { FieldError } from '../errors.js';
import { invalid, notSupported, required, tooLong, tooMany, typeInvalid } from '../meta/field-errors.js';
import { quoted } from '../go/quote.js';

/** Without a limit, a body of a few megabytes could produce millions of errors. */
const ERRORS_MAX = 1_000;
/** About 0.1 s. Only new states of a pattern's automaton cost anything, and usual patterns have few. */
const PATTERN_COST_MAX = 100_000;
/** The field of errors that Kubernetes reports without a path. */
const NO_FIELD = '<nil>';

/** The path being validated. `name` is relative to the schema's root value, and `field` to the whole object. */
export class ValidationPath {
  readonly steps: (string | number)[] = [];
  /** Shared by all patterns along the way. */
  readonly patternMeter = new Meter(PATTERN_COST_MAX);

  constructor(readonly prefix = '') {}

  get name(): string {
    let text = '';
    for (const step of this.steps) text += typeof step === 'number' ? `[${step}]` : `${text ? '.' : ''}${step}`;
    return text;
  }

  get field(): string {
    const { name, prefix } = this;
    return name && prefix ? `${prefix}.${name}` : name || prefix || NO_FIELD;
  }
}

export class ValidationReport {
  /**
   * Counts checked and satisfied keywords. If no alternative of a junction matches, the errors of the one with the
   * highest score are reported.
   */
  matches = 0;
  isValid = true;
  /** Keyed by their full message. */
  readonly #errors = new Map<string, FieldError>();

  /** `isQuiet` records only whether there are errors. Building their messages costs more than the validation itself. */
  constructor(
    readonly path: ValidationPath,
    private readonly isQuiet = false,
  ) {}

  get errors(): FieldError[] {
    return [...this.#errors.values()];
  }

  invalid(value: unknown, detail: string): void {
    this.#add(({ name, field }) => {
      const text = `${name} in body ${detail}`;
      return [text, invalid(field, value, text)];
    });
  }

  badFactor(factor: number): void {
    this.#add(({ name, field }) => {
      const text = `factor MultipleOf declared for ${name} must be positive: ${factor}`;
      return [text, invalid(field, factor, text)];
    });
  }

  /** `found` is a type name, or a string that does not match the format. */
  wrongType(expected: string, found: string): void {
    this.#add(({ name, field }) => {
      const text = `${name} in body must be of type ${expected}: ${quoted(found)}`;
      return [text, typeInvalid(field, found, text)];
    });
  }

  notSupported(value: unknown, values: readonly unknown[]): void {
    this.#add(({ name, field }) => {
      const supported = values.map((allowed) => (typeof allowed === 'string' ? allowed : JSON.stringify(allowed)));
      return [`${name}=${supported.join()}`, notSupported(field, value, supported)];
    });
  }

  missing(name: string): void {
    this.#add((location) => {
      const parent = location.name ? location.field : location.prefix;
      const field = parent ? `${parent}.${name}` : name;
      return [`${field} missing`, required(field)];
    });
  }

  forbidden(key: string): void {
    this.#add(({ name, field }) => {
      const text = `${name}.${key} in body is a forbidden property`;
      return [text, invalid(field, key, text)];
    });
  }

  tooLong(max: number): void {
    this.#add(({ name, field }) => [`${name} longer than ${max}`, tooLong(field, '', max)]);
  }

  tooMany(count: number, max: number): void {
    this.#add(({ name, field }) => [`${name} more than ${max}`, tooMany(field, count, max)]);
  }

  /** For errors that Kubernetes reports without a field. */
  addGeneral(textOf: (name: string) => string): void {
    this.#add(({ name, prefix }) => {
      const text = textOf(name);
      return [text, invalid(prefix || NO_FIELD, '', text)];
    });
  }

  /** Returns a separate report for one alternative of a junction, at the same path. */
  branch(): ValidationReport {
    return new ValidationReport(this.path, this.isQuiet);
  }

  merge(other: ValidationReport): void {
    this.matches += other.matches;
    if (other.isValid) return;
    this.isValid = false;
    for (const [text, error] of other.#errors) this.#keep(text, error);
  }

  #add(errorAt: (location: ValidationPath) => readonly [text: string, error: FieldError]): void {
    this.isValid = false;
    if (!this.isQuiet && this.#errors.size < ERRORS_MAX) this.#keep(...errorAt(this.path));
  }

  #keep(text: string, error: FieldError): void {
    if (this.#errors.size < ERRORS_MAX && !this.#errors.has(text)) this.#errors.set(text, error);
  }
}
