/**
 * Runs Troupe at a fixed time, with libfaketime. Released data contains certificates that expire and a CronJob that is
 * due every night, so at the real time the tests' results would depend on the date.
 */
import type { ProcessOwner } from '../cluster/troupe-process.js';
import { objectsOf } from './release.js';

const DAY_MS = 86_400_000;
const library = process.env['TROUPE_TEST_FAKETIME'];

/** The reason to skip tests that need a fixed time. */
export const whyNoFixedTime = library ? undefined : (process.env['TROUPE_TEST_FAKETIME_ABSENT'] ?? 'needs npm test');

/**
 * Returns an environment in which a process's clock starts at noon (UTC) on the day after the release's data was
 * recorded.
 */
export function dayAfterRecording(release: string, objects = objectsOf(release, 'embedded')): ProcessOwner {
  const createdMs = objects.map(({ metadata }) => Date.parse(metadata.creationTimestamp));
  const noonMs = (Math.floor(Math.max(...createdMs) / DAY_MS) + 1.5) * DAY_MS;
  const seconds = Math.round((noonMs - Date.now()) / 1_000);
  const offset = `${seconds < 0 ? '' : '+'}${seconds}`;
  return { env: { LD_PRELOAD: library!, FAKETIME: offset, FAKETIME_DONT_FAKE_MONOTONIC: '1' } };
}
