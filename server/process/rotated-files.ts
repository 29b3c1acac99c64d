/** Names rotated log files and selects those to delete. Pure. */
import path from 'node:path';

const DAY_MS = 24 * 3_600_000;

/** `audit.log` becomes `audit-2026-01-31T23-59-59.000.log`. */
export function rotatedFileName(file: string, nowMs: number): string {
  const { dir, name, ext } = path.parse(file);
  return path.join(dir, `${name}-${new Date(nowMs).toISOString().slice(0, 23).replaceAll(':', '-')}${ext}`);
}

/** Returns the rotation time in a file's name, or undefined if `candidate` is not a rotated copy of `file`. */
function parseRotationTime(candidate: string, file: string): number | undefined {
  const { name, ext } = path.parse(file);
  if (!candidate.startsWith(`${name}-`) || !candidate.endsWith(ext)) return undefined;
  const text = candidate.slice(name.length + 1, candidate.length - ext.length);
  const [, day, hours, minutes, rest] = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})$/.exec(text) ?? [];
  return day === undefined ? undefined : Date.parse(`${day}T${hours}:${minutes}:${rest}Z`);
}

/** Returns the names that exceed the count or age limit. */
export function expiredFiles(
  names: readonly string[],
  file: string,
  { oldFilesMax, daysMax }: { readonly oldFilesMax: number; readonly daysMax: number },
  nowMs: number,
): readonly string[] {
  const old = names.flatMap((name) => {
    const timeMs = parseRotationTime(name, file);
    return timeMs === undefined ? [] : { name, timeMs };
  });
  old.sort((a, b) => b.timeMs - a.timeMs);
  const isExpired = ({ timeMs }: { timeMs: number }, index: number) =>
    (oldFilesMax > 0 && index >= oldFilesMax) || (daysMax > 0 && nowMs - timeMs > daysMax * DAY_MS);
  return old.filter(isExpired).map(({ name }) => name);
}
