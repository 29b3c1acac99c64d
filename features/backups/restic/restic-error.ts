/** Turns restic's exit code and error output into one line with the cause and the fix. Pure. */
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { truncate } from '../../../schemas/text/truncate.js';

export type ResticFailure =
  | 'missing'
  | 'password'
  | 'locked'
  | 'incomplete'
  | 'full'
  | 'denied'
  | 'untrusted'
  | 'unreachable'
  | 'unfinished'
  | 'damaged'
  | 'other';

export class ResticError extends Error {
  override readonly name = 'ResticError';

  constructor(
    readonly reason: ResticFailure,
    message: string,
  ) {
    super(message);
  }
}

/** restic's exit code for a snapshot that lacks some files. Since 0.19, also for one that `forget` cannot delete. */
export const INCOMPLETE = 3;
export const BACK_UP = 'back up to';

const BY_EXIT_CODE: Readonly<Record<number, ResticFailure>> = {
  10: 'missing',
  11: 'locked',
  12: 'password',
};
/** The first match counts: a failure of the target also makes restic report data as missing. */
const BY_OUTPUT: readonly (readonly [ResticFailure, RegExp])[] = [
  ['missing', /bucket does not exist/],
  ['password', /wrong password/],
  ['full', /no space left|quota exceeded|QuotaExceeded|StorageFull|minimum free|insufficient storage/i],
  ['untrusted', /x509:|Host key verification failed/],
  ['denied', /Access Denied|access key|signature we calculated|Permission denied \(/i],
  [
    'unreachable',
    /dial tcp|connection (refused|reset|lost|closed)|timed out|timeout|resolve hostname|no route to|is unreachable|no response|ssh command exited/i,
  ],
  ['unfinished', /already contains keys/],
  [
    'damaged',
    /verification failed|invalid data|damaged|contains errors|not found in|does not match|too short|no matching ID|already contains|failed to load snapshot|<(data|index|snapshot)\/\w+>.{0,400}(no such file|not exist)/i,
  ],
];
const EXPLANATIONS: Record<Exclude<ResticFailure, 'other'>, readonly [cause: string, fix: string]> = {
  missing: ['it does not exist', 'check the target'],
  password: ['wrong password', 'use the recovery file that was written for this target'],
  locked: ['another process has locked it', 'try again; an abandoned lock expires after 30 minutes'],
  incomplete: ['some files could not be read', "check the node's disk"],
  full: ['the disk is full', 'free space there and try again'],
  denied: ['the target refused the credentials', 'run `troupe backup enable` with valid ones'],
  untrusted: ["the target's identity is not trusted", 'run `troupe backup enable` with its CA certificate or host key'],
  unreachable: ['the target is unreachable', 'check its address, its server and the network'],
  unfinished: [
    'the repository is damaged: it has a key but no config file',
    'restore that file, or move the repository aside',
  ],
  damaged: ['the repository is damaged', 'use another snapshot, or see `restic repair --help`'],
};
const DETAIL_CHARACTERS_MAX = 200;

/** `operation` is a verb whose object is the repository. */
export function explainFailure(
  operation: string,
  access: RepositoryAccess,
  code: number,
  errorLines: readonly string[],
): ResticError {
  const lines = errorLines.map(messageOf).filter(Boolean);
  const [matched, pattern] = BY_OUTPUT.find(([, known]) => lines.some((line) => known.test(line))) ?? [];
  const isIncomplete = code === INCOMPLETE && operation === BACK_UP;
  const reason = isIncomplete ? 'incomplete' : (BY_EXIT_CODE[code] ?? matched ?? 'other');
  const exit = code > 128 ? `restic was killed by signal ${code - 128}` : `restic exited with code ${code}`;
  let detail = lines.find((line) => pattern?.test(line)) ?? lines[0] ?? exit;
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN } = access.credentials;
  for (const secret of [access.password, AWS_SESSION_TOKEN, AWS_SECRET_ACCESS_KEY, AWS_ACCESS_KEY_ID])
    if (secret) detail = detail.replaceAll(secret, '***');
  detail = truncate(detail.replace(/\b([\da-f]{8})[\da-f]{56}\b/g, '$1'), DETAIL_CHARACTERS_MAX);
  const failed = `failed to ${operation} repository ${access.repository}`;
  if (reason === 'other') return new ResticError(reason, `${failed}: ${detail}`);
  const [cause, fix] = EXPLANATIONS[reason];
  const needsDetail = !['missing', 'password', 'unfinished'].includes(reason);
  return new ResticError(reason, `${failed}: ${cause}${needsDetail ? ` (${detail})` : ''}; ${fix}`);
}

/** restic mixes JSON and text, also with `--json`. */
export function parseLine<T>(line: string): Partial<T> {
  try {
    return line.startsWith('{') ? JSON.parse(line) : {};
  } catch {
    return {};
  }
}

function messageOf(line: string): string {
  const { message, error } = parseLine<{ message: string; error: { message?: string } }>(line);
  const text = (message ?? error?.message ?? line).split('\n')[0]!;
  return text.replace(/^Fatal: | returned error, retrying after [\w.]+|\p{Cc}/gu, '').trim();
}
