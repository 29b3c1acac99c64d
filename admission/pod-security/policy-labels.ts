/**
 * Parses the Pod Security labels of a namespace. See
 * https://kubernetes.io/docs/concepts/security/pod-security-admission/.
 */
import type { FieldError } from '../../schemas/errors.js';
import { invalid } from '../../schemas/meta/field-errors.js';

const LEVELS = ['privileged', 'baseline', 'restricted'] as const;
export type Level = (typeof LEVELS)[number];

export interface LevelVersion {
  readonly level: Level;
  /** `latest`, or a version such as `v1.30`. */
  readonly version: string;
}

const MODES = ['enforce', 'audit', 'warn'] as const;
type Mode = (typeof MODES)[number];

export type Policy = Readonly<Record<Mode, LevelVersion>>;
type Labels = Readonly<Record<string, string>> | undefined;

const PREFIX = 'pod-security.kubernetes.io/';
const ANY: LevelVersion = { level: 'privileged', version: 'latest' };
const NO_POLICY: Policy = { enforce: ANY, audit: ANY, warn: ANY };
const VERSION = /^v1\.(0|[1-9]\d*)$/;
const MINOR_MAX = 2n ** 63n;

export const textOf = ({ level, version }: LevelVersion): string => `${level}:${version}`;
export const isPrivileged = ({ level }: LevelVersion): boolean => level === 'privileged';

/** Whether `next` may reject a pod that `before` admits. */
export function isStricter(next: LevelVersion, before: LevelVersion): boolean {
  if (isPrivileged(next)) return false;
  return next.version !== before.version || LEVELS.indexOf(next.level) > LEVELS.indexOf(before.level);
}

export const hasPolicy = (labels: Labels): boolean =>
  labels !== undefined && MODES.some((mode) => `${PREFIX}${mode}` in labels);

const levelOf = (label: string | undefined): Level | undefined => LEVELS.find((level) => level === label);

function isVersion(label: string): boolean {
  const minor = VERSION.exec(label)?.[1];
  return label === 'latest' || (minor !== undefined && BigInt(minor) < MINOR_MAX);
}

export const isAnyStrict = (policy: Policy): boolean => MODES.some((mode) => !isPrivileged(policy[mode]));

/**
 * An invalid level is treated as `restricted` for enforce, and as `privileged` for warn and audit. `errors` lists the
 * invalid labels. `defaults` apply to modes without a label.
 */
export function policyOf(
  labels: Labels,
  defaults = NO_POLICY,
): { readonly policy: Policy; readonly errors: readonly FieldError[] } {
  const errors: FieldError[] = [];
  if (!labels) return { policy: defaults, errors };
  const reject = (mode: string, reason: string) =>
    void errors.push(invalid(`metadata.labels[${PREFIX}${mode}]`, labels[PREFIX + mode], reason));
  const readMode = (mode: Mode): LevelVersion => {
    const [level, version] = [labels[PREFIX + mode], labels[`${PREFIX}${mode}-version`]];
    if (level !== undefined && !levelOf(level)) reject(mode, `must be one of ${LEVELS.join(', ')}`);
    const isKnown = version === undefined || isVersion(version);
    if (!isKnown) reject(`${mode}-version`, 'must be "latest" or "v1.x"');
    const misread = mode === 'enforce' ? 'restricted' : 'privileged';
    return {
      level: level === undefined ? defaults[mode].level : (levelOf(level) ?? misread),
      version: version === undefined ? defaults[mode].version : isKnown ? version : 'latest',
    };
  };
  const [enforce, audit, warn] = [readMode('enforce'), readMode('audit'), readMode('warn')];
  return { policy: { enforce, audit, warn: warningsOf(labels, enforce, warn) }, errors };
}

/** Without its own label, `warn` inherits a stricter `enforce` level. */
function warningsOf(labels: NonNullable<Labels>, enforce: LevelVersion, warn: LevelVersion): LevelVersion {
  if (labels[`${PREFIX}warn`] !== undefined || !levelOf(labels[`${PREFIX}enforce`])) return warn;
  if (LEVELS.indexOf(enforce.level) <= LEVELS.indexOf(warn.level)) return warn;
  return labels[`${PREFIX}warn-version`] === undefined ? enforce : { ...enforce, version: warn.version };
}
