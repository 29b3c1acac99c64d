/** The schema keywords that constrain a value itself, as opposed to its children. */
import { Pattern } from '../cel/regex/pattern.js';
import { deepEqual } from '../meta/deep-equal.js';
import type { JsonSchema } from './definition.js';
import { type FormatRule, formatRuleOf } from '../formats/formats.js';
import type { ValidationReport } from './validation-report.js';

const KEYWORDS = [
  'enum',
  'pattern',
  'minLength',
  'maxLength',
  'minimum',
  'exclusiveMinimum',
  'maximum',
  'exclusiveMaximum',
  'multipleOf',
  'minItems',
  'maxItems',
  'uniqueItems',
  'minProperties',
  'maxProperties',
] as const;

type Keywords = Pick<JsonSchema, (typeof KEYWORDS)[number]>;

/** Returns undefined in the common case that the schema has none of these keywords. */
export function checksOf(schema: JsonSchema, format: string): ValueChecks | undefined {
  const own = KEYWORDS.filter((keyword) => schema[keyword] !== undefined);
  if (own.length === 0 && !format) return undefined;
  return new ValueChecks(Object.fromEntries(own.map((keyword) => [keyword, schema[keyword]])), format);
}

export class ValueChecks {
  readonly #formatRule: FormatRule | undefined;
  #pattern: Pattern | undefined;

  constructor(
    readonly keywords: Keywords,
    private readonly format: string,
  ) {
    this.#formatRule = formatRuleOf(format);
  }

  /** Kubernetes reports the first violation of length or pattern, and additionally the format. Throws OverBudget. */
  text(text: string, report: ValidationReport): void {
    const { minLength = 0, maxLength = Number.POSITIVE_INFINITY, pattern } = this.keywords;
    if (isLonger(text, maxLength)) report.tooLong(maxLength);
    else if (minLength > 0 && !isLonger(text, minLength - 1)) {
      report.invalid(text, `should be at least ${minLength} chars long`);
    } else if (pattern) {
      this.#pattern ??= Pattern.of(pattern);
      if (!this.#pattern.test(text, report.path.patternMeter)) report.invalid(text, `should match '${pattern}'`);
    }
    if (!this.#formatRule) return;
    report.matches++;
    if (!this.#formatRule(text)) report.wrongType(this.format, text);
  }

  list(list: readonly unknown[], report: ValidationReport): void {
    const { minItems = 0, maxItems = Number.POSITIVE_INFINITY, uniqueItems } = this.keywords;
    if (list.length < minItems) report.invalid(list.length, `should have at least ${minItems} items`);
    if (list.length > maxItems) report.tooMany(list.length, maxItems);
    if (uniqueItems && new Set(list.map((item) => JSON.stringify(item))).size < list.length) {
      report.invalid('', "shouldn't contain duplicates");
    }
  }

  object(count: number, report: ValidationReport): void {
    const { minProperties = 0, maxProperties = Number.POSITIVE_INFINITY } = this.keywords;
    if (count < minProperties) report.invalid(count, `should have at least ${minProperties} properties`);
    if (count > maxProperties) report.tooMany(count, maxProperties);
  }

  /** Null never matches, even if the enum lists it. */
  enum(value: unknown, report: ValidationReport): void {
    const { enum: values } = this.keywords;
    if (!values?.length || (value !== null && values.some((allowed) => deepEqual(allowed, value)))) return;
    report.notSupported(value, values);
  }
}

/** Compares the length in code points. They are only counted if the UTF-16 length is inconclusive. */
function isLonger(text: string, max: number): boolean {
  if (text.length <= max) return false;
  if (text.length > 2 * max) return true;
  let count = 0;
  for (const _ of text) if (++count > max) return true;
  return false;
}
