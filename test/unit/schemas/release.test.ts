import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { release, findAgentVersionSkew, findFormatMismatch } from '../../../schemas/release.js';
import { root } from '../../harness/source-rules.js';

const seventh = { version: '0.7.0', format: 7, formatOldest: 6 };

test('the release has the version in package.json and supports every earlier storage format', (t) => {
  t.is(release.version, JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')).version);
  for (let format = 1; format <= release.format; format++) t.is(findFormatMismatch(format), undefined);
});

test('hosts and gateways accept supported storage formats, and explain how to upgrade otherwise', (t) => {
  for (const format of [6, 7]) t.is(findFormatMismatch(format, seventh), undefined);
  t.regex(findFormatMismatch(8, seventh)!, /^has storage format 8, .* up to 7: run the newer version/);
  t.regex(
    findFormatMismatch(5, seventh)!,
    /^has storage format 5, .* format 6 or later: upgrade to an intermediate version first/,
  );
});

test('an agent may be any number of formats behind its host, and one ahead', (t) => {
  for (const format of [1, 7, 8]) t.is(findAgentVersionSkew(format, seventh), undefined);
  t.regex(findAgentVersionSkew(9, seventh)!, /upgrade the control-plane nodes first$/);
});
