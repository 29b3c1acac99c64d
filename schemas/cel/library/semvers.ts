import { Failure } from '../values/failure.js';
import { INT_MAX } from '../values/numbers.js';
import { Extension, type Value } from '../values/value.js';
import { stringCost } from './costs.js';
import type { Definition } from './overload.js';

type Identifier = string | bigint;

class Semver extends Extension {
  readonly typeName = 'kubernetes.Semver';

  /** Build metadata does not affect precedence, so it is dropped. */
  constructor(
    readonly numbers: readonly bigint[],
    readonly preRelease: readonly Identifier[],
  ) {
    super();
  }

  equals(other: Semver): boolean {
    return this.compareTo(other) === 0n;
  }

  /** Compares by semver.org's precedence rules. */
  compareTo(other: Semver): bigint {
    const order = compareAll(this.numbers, other.numbers);
    if (order !== 0n) return order;
    if (this.preRelease.length === 0 || other.preRelease.length === 0) {
      return BigInt(Math.sign(other.preRelease.length - this.preRelease.length));
    }
    return compareAll(this.preRelease, other.preRelease);
  }
}

function compareAll(a: readonly Identifier[], b: readonly Identifier[]): bigint {
  for (let i = 0; i < a.length && i < b.length; i++) {
    const [left, right] = [a[i]!, b[i]!];
    if (left === right) continue;
    if (typeof left !== typeof right) return typeof left === 'bigint' ? -1n : 1n;
    return left < right ? -1n : 1n;
  }
  return BigInt(Math.sign(a.length - b.length));
}

const quoted = (text: string) => JSON.stringify(text);

function number(text: string, name: string): bigint {
  if (!/^\d*$/.test(text)) throw new Failure(`Invalid character(s) found in ${name} number ${quoted(text)}`);
  if (/^0\d/.test(text)) {
    throw new Failure(
      `${name[0]!.toUpperCase()}${name.slice(1)} number must not contain leading zeroes ${quoted(text)}`,
    );
  }
  const value = text.length > 0 && text.length <= 20 ? BigInt(text) : undefined;
  if (value === undefined || value >= 2n ** 64n) {
    throw new Failure(`strconv.ParseUint: parsing ${quoted(text)}: ${text ? 'value out of range' : 'invalid syntax'}`);
  }
  return value;
}

function identifier(text: string): Identifier {
  if (text === '') throw new Failure('Prerelease is empty');
  if (!/^\d+$/.test(text)) {
    if (/^[0-9A-Za-z-]+$/.test(text)) return text;
    throw new Failure(`Invalid character(s) found in prerelease ${quoted(text)}`);
  }
  if (/^0\d/.test(text))
    throw new Failure(`Numeric PreRelease version must not contain leading zeroes ${quoted(text)}`);
  return number(text, 'prerelease');
}

/** Throws a Failure for an invalid version. */
export function parseSemver(text: string): Semver {
  if (text === '') throw new Failure('Version string empty');
  const [major, minor, ...rest] = text.split('.');
  if (minor === undefined || rest.length === 0) throw new Failure('No Major.Minor.Patch elements found');
  const [, patch = '', preRelease, build] = /^([^-+]*)(?:-([^+]*))?(?:\+(.*))?$/s.exec(rest.join('.'))!;
  const numbers = [number(major!, 'major'), number(minor, 'minor'), number(patch, 'patch')];
  const identifiers = preRelease === undefined ? [] : preRelease.split('.').map(identifier);
  const badBuild = build?.split('.').find((part) => !/^[0-9A-Za-z-]+$/.test(part));
  if (badBuild === '') throw new Failure('Build meta data is empty');
  if (badBuild) throw new Failure(`Invalid character(s) found in build meta data ${quoted(badBuild)}`);
  return new Semver(numbers, identifiers);
}

/** Strips a leading `v` and leading zeros, and pads the version to three numbers. */
function normalized(text: string): string {
  const [major = '', minor, ...rest] = text.replace(/^v/, '').split('.');
  const parts = [major, ...(minor === undefined ? [] : [minor]), ...(rest.length > 0 ? [rest.join('.')] : [])];
  if (parts.length < 3 && /[+-]/.test(parts.at(-1)!)) {
    throw new Failure('short version cannot contain PreRelease/Build meta data');
  }
  while (parts.length < 3) parts.push('0');
  return parts.map((part) => (part.length > 1 ? part.replace(/^0+(?=\d)/, '') : part)).join('.');
}

const read = ([text, normalize]: readonly Value[]) =>
  parseSemver(normalize ? normalized(text as string) : (text as string));

function isSemver(args: readonly Value[]): boolean {
  try {
    read(args);
    return true;
  } catch (failure) {
    if (failure instanceof Failure) return false;
    throw failure;
  }
}

const asInt = (value: bigint) => (value > INT_MAX ? value - 2n ** 64n : value);
const SEMVER = 'kubernetes.Semver';
const parsing = stringCost(0);

export const semverFunctions: readonly Definition[] = [
  [`semver(string): ${SEMVER}`, read, parsing],
  [`semver(string, bool): ${SEMVER}`, read, parsing],
  ['isSemver(string): bool', isSemver, parsing],
  ['isSemver(string, bool): bool', isSemver, parsing],
  [`${SEMVER} isGreaterThan(${SEMVER}): bool`, ([a, b]) => a.compareTo(b) > 0n],
  [`${SEMVER} isLessThan(${SEMVER}): bool`, ([a, b]) => a.compareTo(b) < 0n],
  [`${SEMVER} compareTo(${SEMVER}): int`, ([a, b]) => a.compareTo(b)],
  [`${SEMVER} major(): int`, ([version]) => asInt(version.numbers[0])],
  [`${SEMVER} minor(): int`, ([version]) => asInt(version.numbers[1])],
  [`${SEMVER} patch(): int`, ([version]) => asInt(version.numbers[2])],
];
