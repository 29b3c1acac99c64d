/** Whether this machine's NATS is fit to be one of several (nats-io/nats-server#4130). It isn't refused, since Debian 12 has no other. */
import { spawnSync } from 'node:child_process';
import { programOnPath } from '../../server/node/docker-engine.js';

const FIRST_FIT = '2.9.17';
const ANSWER_MS = 5_000;

/** What it says of itself; empty where it doesn't run, which its start tells better. */
export function natsVersion(): string {
  const program = programOnPath('nats-server') ?? 'nats-server';
  return spawnSync(program, ['--version'], { encoding: 'utf8', timeout: ANSWER_MS }).stdout ?? '';
}

/** One line with cause and remedy; undefined where nothing is known against it. Pure. */
export function riskOfSeveral(said: string): string | undefined {
  const version = /\d+\.\d+\.\d+/.exec(said)?.[0];
  if (version === undefined || version.localeCompare(FIRST_FIT, 'en', { numeric: true }) >= 0) return undefined;
  return `Warning: nats-server ${version} may forget what the other control machines listen for, and requests fail then: install ${FIRST_FIT} or newer, as Debian 13 has it, and restart this machine's programs.`;
}
