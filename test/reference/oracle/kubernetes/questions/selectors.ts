import { BadRequestError } from '../../../../../schemas/errors.js';
import { matchesFields, parseFieldSelector } from '../../../../../schemas/meta/field-selector.js';
import {
  compileLabelSelector,
  type LabelSelector,
  matchesSelector,
  selectorText,
  validateLabelSelector,
} from '../../../../../schemas/meta/label-selector.js';
import { type Mechanism, oneOf, orRefusal, type Pick, picksFor, someOf } from '../mechanism.js';

type Texts = Record<string, string>;

const KEYS = ['a', 'b', 'x.io/c', 'in'];
const VALUES = ['', '1', '2', '10', '-3', 'x', 'notin'];
const ODD = ['-', 'a/b/c', 'ü', '/a', 'x_', '9223372036854775808', '"', "'", '.', 'a.B-c', 'x'.repeat(64)];
const SETS = 4;

const key = (pick: Pick) => (pick(40) === 0 ? oneOf(pick, ODD) : oneOf(pick, KEYS));
const value = (pick: Pick) => (pick(40) === 0 ? oneOf(pick, ODD) : oneOf(pick, VALUES));
const sets = (pick: Pick): Texts[] =>
  Array.from({ length: SETS }, () => Object.fromEntries(someOf(pick, KEYS).map((name) => [name, oneOf(pick, VALUES)])));

function requirement(pick: Pick): string {
  const values = () => Array.from({ length: pick(4) }, () => value(pick)).join(oneOf(pick, [',', ', ', ' ,']));
  const all = [
    () => key(pick),
    () => `!${key(pick)}`,
    () => `${key(pick)}${oneOf(pick, ['=', '==', '!=', ' = ', '>', '<', ' > '])}${value(pick)}`,
    () => `${key(pick)} ${oneOf(pick, ['in', 'notin'])} (${values()})`,
  ];
  return oneOf(pick, all)();
}

/** Inserts, replaces or deletes a character in one of five texts. */
function damaged(pick: Pick, text: string): string {
  if (pick(5) > 0) return text;
  const at = pick(text.length + 1);
  return (
    text.slice(0, at) + oneOf(pick, ['', '', ',', '(', ')', '=', '!', ' ', '\\', '<', '\n']) + text.slice(at + pick(2))
  );
}

const isBadRequest = (error: unknown): error is BadRequestError => error instanceof BadRequestError;
const told = (matches: readonly boolean[]) => matches.map((one) => `${one} `).join('');

export const labelSelectors: Mechanism<{ selector: string; labels: Texts[] }> = {
  name: 'label-selectors',
  cases: 20_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const requirements = Array.from({ length: pick(4) }, () => requirement(pick));
    return { selector: damaged(pick, requirements.join(oneOf(pick, [',', ', ']))), labels: sets(pick) };
  },
  answer: ({ selector, labels }) => orRefusal(() => told(labels.map(compileLabelSelector(selector))), isBadRequest),
};

const OPERATORS = ['In', 'NotIn', 'Exists', 'DoesNotExist'];

export const selectorObjects: Mechanism<{ selector: LabelSelector; labels: Texts[] }> = {
  name: 'selector-objects',
  cases: 10_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    // Go reports the errors of several labels in random order.
    const matchLabels =
      pick(5) === 0 ? { [key(pick)]: value(pick) } : Object.fromEntries(someOf(pick, KEYS).map((name) => [name, 'x']));
    const matchExpressions = Array.from({ length: pick(3) }, () => {
      const operator = pick(20) === 0 ? oneOf(pick, ['Like', '', 'in']) : oneOf(pick, OPERATORS);
      const wantsValues = operator.endsWith('In') !== (pick(15) === 0);
      const values = wantsValues ? Array.from({ length: 1 + pick(3) }, () => value(pick)) : [];
      return { key: key(pick), operator, values };
    });
    return { selector: { matchLabels, matchExpressions }, labels: sets(pick) };
  },
  answer({ selector, labels }) {
    const errors = validateLabelSelector(selector, 'x');
    if (errors.length > 0) return errors.map(({ field, message }) => `${field}: ${message}\n`).join('');
    return [selectorText(selector), ...labels.map((set) => matchesSelector(selector, set))].join(' ');
  },
};

export const fieldSelectors: Mechanism<{ selector: string; fields: Texts[] }> = {
  name: 'field-selectors',
  cases: 10_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const escaped = () => oneOf(pick, [...VALUES, 'a\\,b', 'c\\=d', 'e\\\\', 'f=g', 'h\\i']);
    const requirements = Array.from(
      { length: pick(4) },
      () => `${oneOf(pick, KEYS)}${oneOf(pick, ['=', '==', '!='])}${escaped()}`,
    );
    return { selector: damaged(pick, requirements.join(',')), fields: sets(pick) };
  },
  answer: ({ selector, fields }) =>
    orRefusal(() => {
      const requirements = parseFieldSelector(selector);
      return told(fields.map((set) => matchesFields(requirements, set)));
    }, isBadRequest),
};
