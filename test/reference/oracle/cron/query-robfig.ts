/**
 * Queries github.com/robfig/cron for the run times of schedules, and records its answers for the suite: `node
 * build/test/reference/oracle/cron/query-robfig.js`. Requires Node 26, Go ≥ 1.27 and, on the first run, the Go module proxy.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { root } from '../../../harness/source-rules.js';
import { lineOf, question } from './questions.js';

const RECORDED = 600;
const home = path.join(root, 'test/reference/oracle/cron');

const robfig = await buildGoProgram({ name: 'robfig-answers', from: path.join(home, 'robfig') });
const questions = Array.from({ length: RECORDED }, (_, seed) => lineOf(question(seed)));
const input = questions.join('\n');
const answers = execFileSync(robfig, { input, encoding: 'utf8' }).trim().split('\n');
const lines = questions.map((line, i) => `${line} → ${answers[i]}`);
writeFileSync(path.join(home, 'answers.txt'), `${lines.join('\n')}\n`);
