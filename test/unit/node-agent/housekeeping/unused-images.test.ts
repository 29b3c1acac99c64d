import test from 'ava';
import type { PulledImage } from '../../../../node-agent/housekeeping/pulled-images.js';
import { bytesToFree, unusedImages } from '../../../../node-agent/housekeeping/unused-images.js';

const HOUR_MS = 3_600_000;
const NOW_MS = 100 * HOUR_MS;
const image = (id: string, ...names: string[]) => ({ id, names });
const pulled = (id: string, more: Partial<PulledImage> = {}): PulledImage => ({
  id,
  pulledAtMs: NOW_MS - HOUR_MS,
  usedAtMs: 0,
  ...more,
});
const unused = (stored: ReturnType<typeof image>[], list: Record<string, PulledImage>, inUse: string[] = []) =>
  unusedImages(stored, new Map(Object.entries(list)), new Set(inUse), NOW_MS).map(({ id }) => id);

test('only images that the agent pulled are removed, not those that a user built, tagged or rebuilt', (t) => {
  const digest = 'shop@sha256:0000000000000000000000000000000000000000000000000000000000000000';
  const stored = [
    image('ours', 'nginx:1', digest),
    image('built', 'shop:latest'),
    image('tagged', 'redis:7', 'my-redis:1'),
    image('rebuilt', 'app:latest'),
    image('nameless'),
  ];
  const list = {
    'docker.io/library/nginx:1': pulled('ours'),
    'docker.io/library/redis:7': pulled('tagged'),
    'docker.io/library/app:latest': pulled('what app:latest was when it was pulled'),
  };
  t.deepEqual(unused(stored, list), ['ours']);
  t.deepEqual(unused(stored, list, ['ours']), []);
});

test('both names of an image are removed if the agent pulled both', (t) => {
  const list = { 'docker.io/library/a:1': pulled('x'), 'registry:5000/a:1': pulled('x') };
  const [found] = unusedImages(
    [image('x', 'a:1', 'registry:5000/a:1')],
    new Map(Object.entries(list)),
    new Set(),
    NOW_MS,
  );
  t.deepEqual(found?.names, ['docker.io/library/a:1', 'registry:5000/a:1']);
});

test('with a free space limit, images on a large disk are kept while 2 GB are free', (t) => {
  const GB = 1024 ** 3;
  const room = { highPercent: 85, lowPercent: 80, freeBytes: { least: 2 * GB, enough: 3 * GB } };
  t.is(bytesToFree({ capacity: 500 * GB, available: 2 * GB }, room), 0);
  t.is(bytesToFree({ capacity: 500 * GB, available: GB }, room), 2 * GB);
  t.is(bytesToFree({ capacity: 10 * GB, available: GB }, room), GB, 'a small disk uses the percentage thresholds');
});

test('an image whose tag has moved is removed, unless the user has given it a name since', (t) => {
  const digest = `@sha256:${'0'.repeat(64)}`;
  const stored = [
    image('nameless'),
    image('with-digest', `shop${digest}`),
    image('rolled-back', 'shop:latest'),
    image('pulled-elsewhere', `mirror${digest}`),
  ];
  const list = Object.fromEntries(stored.map(({ id }) => [`docker.io/library/shop:latest ${id}`, pulled(id)]));
  t.deepEqual(unused(stored, list), ['nameless', 'with-digest']);
});
