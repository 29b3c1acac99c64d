/** The sweeps of the operators in `operators/`, with each planted bug and without. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { root } from '../../../harness/source-rules.js';
import type { Sweep } from './sweeps.js';

const OPERATORS = 'test/checks/faults/operator-faults/operators';

interface Planted {
  readonly name: string;
  readonly command: readonly string[];
  /** With what each must be found as. */
  readonly bugs: Readonly<Record<string, RegExp>>;
}

export async function goOperator(): Promise<Planted> {
  const program = await buildGoProgram({ name: 'operator-faults/manager', from: `${OPERATORS}/go` });
  const bugs = {
    'late-cleanup': /^orphan in kill.*ConfigMap catalog\/default.shop/,
    'stuck-finalizer': /^stuck-finalizer .*Database default\/shop/s,
    'ignored-error': /^different-result in fail.*shop-settings/,
    'stale-cache': /^duplicate .*Job default\/shop-schema/,
    'missed-state': /^different-result in miss.*maxConnections/,
  };
  return { name: 'go', command: [program], bugs };
}

export function kopfOperator(): Planted {
  const [source, environment] = [path.join(root, OPERATORS, 'kopf'), path.join(root, 'build/operator-faults/kopf')];
  execFileSync('python3', ['-m', 'venv', environment]);
  execFileSync(`${environment}/bin/pip`, ['install', '--quiet', '--requirement', `${source}/requirements.txt`]);
  const command = [`${environment}/bin/kopf`, 'run', '--standalone', '--all-namespaces', `${source}/queue_operator.py`];
  const bugs = {
    'status-first': /^different-result .*Secret default\/orders-token-\* is missing/,
    'blind-retry': /^duplicate .*Secret default\/orders-token/,
  };
  return { name: 'kopf', command, bugs };
}

function sweepOf({ name, command }: Planted, bug: string) {
  const flags = ['--scenario', path.join(root, OPERATORS, name, 'scenario.yaml')];
  return {
    title: `${name} ${bug || 'without a bug'}`,
    flags,
    command,
    env: { BUG: bug, PYTHONDONTWRITEBYTECODE: '1' },
  };
}

/** One bug can show in several ways. */
export const sweepsOfBugs = (operator: Planted): Sweep[] =>
  Object.entries(operator.bugs).map(([bug, expected]) => ({
    ...sweepOf(operator, bug),
    expected: [expected],
    allowed: [/./],
  }));

export const sweepOfTwin = (operator: Planted): Sweep => ({ ...sweepOf(operator, ''), expected: [] });
