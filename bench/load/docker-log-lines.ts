/** Generates application logs in Docker's format: access lines, JSON and prose, with random IDs and numbers. */
import { SeededRandom } from '../../server/process/seeded-random.js';

const PATHS = ['/api/orders', '/api/cart/items', '/static/app.js', '/healthz', '/api/users/me', '/search'];
const MESSAGES = [
  'request completed',
  'cache miss',
  'retrying after timeout',
  'payment authorized',
  'connection reused',
];
/** In one line of 50,000. */
export const RARE_WORD = 'deadlock';

/** The lines cover 50 minutes of the hour `HOUR`, which stands for `2026-01-02T03`. */
export const HOUR = 'YYYY-MM-DDTHH';

export function dockerLogLines(seed: number, count: number): string {
  const random = new SeededRandom(seed);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const pick = (all: readonly string[]) => all[below(all.length)]!;
  const id = () =>
    below(2 ** 32)
      .toString(16)
      .padStart(8, '0');
  const texts = [
    () =>
      `10.42.${below(8)}.${below(250)} - - "GET ${pick(PATHS)}/${below(100_000)} HTTP/1.1" 200 ${below(20_000)} "-" "Mozilla/5.0 (X11; Linux x86_64) Firefox/128.0"`,
    () => JSON.stringify({ level: 'info', msg: pick(MESSAGES), trace: id() + id(), path: pick(PATHS), ms: below(900) }),
    () =>
      `INFO [worker-${below(16)}] com.example.shop.OrderService - ${pick(MESSAGES)} for order ${id()} of customer ${below(100_000)}`,
  ];
  const lines = Array.from({ length: count }, (_, i) => {
    const text = i % 50_000 === 25_000 ? `ERROR ${RARE_WORD} detected in transaction ${id()}` : texts[below(3)]!();
    const clock = new Date((i * 3_000_000) / count).toISOString().slice(13, 23);
    return `{"log":${JSON.stringify(`${text}\n`)},"stream":"stdout","time":"${HOUR}${clock}${100_000 + below(900_000)}Z"}\n`;
  });
  return lines.join('');
}
