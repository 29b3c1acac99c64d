import test from 'ava';
import { nodeLines, siteLines } from '../../../../../cli/commands/sites/sites-view.js';
import { parseTime } from '../../../../../schemas/meta/time.js';
import type { SiteNodeReport } from '../../../../../schemas/sites/site-report.js';

const NOW_MS = parseTime('2026-01-01T12:00:00Z');
const online: SiteNodeReport = {
  name: 'till-1',
  ready: true,
  version: 'v1.36.0+troupe.1.1.0',
  lastContactTime: '2026-01-01T11:59:48Z',
  traffic: { sentBytes: 2_000_000, receivedBytes: 500, seconds: 600 },
  pendingPods: 0,
  pendingFeeds: [],
};
const offline: SiteNodeReport = {
  ...online,
  name: 'till-2',
  ready: false,
  version: 'v1.36.0+troupe.1.0.0',
  lastContactTime: '2026-01-01T09:00:00Z',
  pendingPods: 1,
  pendingFeeds: ['services', 'endpoints'],
};
const cells = (lines: readonly string[]) => lines.slice(1).map((line) => line.split(/ {3,}/));

test('a site shows its latest contact, the sums of its nodes and each version', (t) => {
  const sites = [
    { name: 'shop', nodes: [online, offline] },
    { name: 'empty', nodes: [] },
  ];
  t.deepEqual(cells(siteLines(sites, NOW_MS)), [
    ['shop', '1/2', '12s ago', '3.81 MiB', '1000 B', '1.0.0,1.1.0', '1 pod, 2 feeds'],
    ['empty', '0/0', '<none>', '<none>', '<none>', '<none>', '<none>'],
  ]);
});

test('what a node link has not reported is shown as unknown, and a version cannot control the terminal', (t) => {
  const nodes = [{ name: 'till-3', ready: false, version: 'x\u001b[2J\n' }];
  t.deepEqual(cells(nodeLines({ name: 'shop', nodes }, NOW_MS)), [
    ['till-3', '0/1', '<unknown>', '<unknown>', '<unknown>', 'x??2J?', 'feeds of 1 node unknown'],
  ]);
});

test('a site with healing names the nodes that it needs, and its own page says why', (t) => {
  const nodeLoss = [
    { node: 'till-1', survives: true },
    { node: 'till-2', survives: false, reasons: ['no spare'] },
  ];
  const shop = { name: 'shop', nodes: [online, offline], nodeLoss };
  const lastCells = (lines: readonly string[]) => cells(lines).map((row) => row.at(-1));
  t.deepEqual(lastCells(siteLines([shop, { name: 'kiosk', nodes: [] }], NOW_MS)).slice(0, 2), [
    'no (till-2)',
    '<healing off>',
  ]);
  t.deepEqual(lastCells(nodeLines(shop, NOW_MS)), [
    'yes',
    'no',
    '',
    'The site would not survive the loss of till-2:',
    '  no spare',
  ]);
});
