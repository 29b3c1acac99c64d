/** The check `operator-faults`. The arguments select its parts. `TROUPE_OPERATOR_ROUNDS` repeats each. */
import { parseAmount, selectParts } from '../../runner/parts.js';
import { goOperator, kopfOperator, sweepOfTwin, sweepsOfBugs } from './planted.js';
import { certManagerSweeps, jobSetSweeps, prometheusSweeps } from './public-operators.js';
import { sweepsOnKubernetes, sweepsOnTroupe } from './rabbitmq.js';
import { checkSweep, type Sweep } from './sweeps.js';

const PARTS: Readonly<Record<string, () => Promise<Sweep[]>>> = {
  'go-bugs': async () => sweepsOfBugs(await goOperator()),
  'go-twin': async () => [sweepOfTwin(await goOperator())],
  'kopf-bugs': async () => sweepsOfBugs(kopfOperator()),
  'kopf-twin': async () => [sweepOfTwin(kopfOperator())],
  rabbitmq: sweepsOnTroupe,
  'rabbitmq-kubernetes': sweepsOnKubernetes,
  jobset: jobSetSweeps,
  'cert-manager': certManagerSweeps,
  prometheus: prometheusSweeps,
};

const rounds = parseAmount('TROUPE_OPERATOR_ROUNDS', process.env['TROUPE_OPERATOR_ROUNDS'] ?? '1');
for (const name of selectParts(Object.keys(PARTS), process.argv.slice(2))) {
  const sweeps = await PARTS[name]!();
  for (let round = 0; round < rounds; round++)
    for (const sweep of sweeps) if (!(await checkSweep(sweep))) process.exitCode = 1;
}
