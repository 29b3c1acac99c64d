/** Generates schedules, time zones and times from a seed. Many times are near a DST change. */
import { SeededRandom } from '../../../../server/process/seeded-random.js';
import { formatTime } from '../../../../schemas/meta/time.js';

/** Sent to the Go program as a line: `Europe/Berlin 2026-03-28T23:10:05Z 30 2 * * *`. */
export interface Question {
  readonly zone: string;
  readonly afterMs: number;
  readonly schedule: string;
}

/** Some have their DST change at midnight, and one shifts by half an hour. */
const zones: readonly string[] = [
  'UTC',
  'Europe/Berlin',
  'America/New_York',
  'Europe/Dublin',
  'Asia/Kolkata',
  'Pacific/Chatham',
  'Australia/Lord_Howe',
  'Asia/Beirut',
  'Africa/Cairo',
  'America/Havana',
  'America/Santiago',
  'America/Asuncion',
];
const minutes = ['0', '30', '*/15', '7', '5,35', '*', '59', '10-20/5', '45/5', '*/1'];
const hours = ['0', '1', '2', '3', '*', '*/2', '23', '1-3', '0,12', '6-16/4', '?', '22/1'];
const days = ['*', '*', '*', '1', '31', '*/2', '10-12', '?', '29', '*/1', '1,15'];
const months = ['*', '*', '*', '3', '10', 'feb', 'mar,oct', '*/6', 'APR-JUN', '2'];
const weekdays = ['*', '*', '*', '0', 'sun', 'mon-fri', '1-5/2', '?', 'Sat,Sun', '*/3', '6'];
const words = ['@daily', '@hourly', '@weekly', '@monthly', '@yearly', '@every 90m', '@every 1h30m10s', '@every 0.5s'];
const broken = [
  '* * * *',
  '60 * * * *',
  '* * 0 * *',
  'a * * * *',
  '5-1 * * * *',
  '@often',
  '@every 5',
  '@every 1x',
  '*/0 * * * *',
];

const DAY_MS = 86_400_000;
const FIRST_MS = Date.UTC(2024, 0, 1);
/** Most DST changes are on Sundays of these zero-based months. */
const changes = [2, 3, 8, 9, 10];

export function question(seed: number): Question {
  const random = new SeededRandom(seed);
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random.next() * list.length)]!;
  const kind = random.next();
  const fields = [minutes, hours, days, months, weekdays].map(pick).join(' ');
  const schedule = kind < 0.06 ? pick(broken) : kind < 0.15 ? pick(words) : fields;
  const anyMs = FIRST_MS + random.next() * 4 * 365 * DAY_MS;
  const monthMs = Date.UTC(2024 + Math.floor(random.next() * 4), pick(changes));
  const sunday = Math.floor(random.next() * 5) * 7 - new Date(monthMs).getUTCDay();
  const nearMs = monthMs + (sunday - 0.5 + random.next() * 1.5) * DAY_MS;
  const afterMs = Math.floor((random.next() < 0.3 ? anyMs : nearMs) / 1_000) * 1_000;
  return { zone: pick(zones), afterMs, schedule };
}

export const lineOf = ({ zone, afterMs, schedule }: Question): string => `${zone} ${formatTime(afterMs)} ${schedule}`;
