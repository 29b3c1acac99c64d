/**
 * `npm run check -- operators DIR` checks how Troupe handles the manifests in a directory, such as the CRDs of
 * operators and rendered charts.
 */
import { removeTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';
import { checkDefinition } from './check-definition.js';
import { checkManifests } from './check-manifests.js';
import { manifestsIn } from './manifests.js';

const [folder] = process.argv.slice(2);
if (folder) await main(folder);
else {
  process.stderr.write(
    'usage: npm run check -- operators DIR, where DIR contains CRDs and other manifests as .yaml or .json\n',
  );
  process.exitCode = 2;
}

async function main(folder: string): Promise<void> {
  const { definitions, objects } = manifestsIn(folder);
  if (definitions.length + objects.length === 0)
    return report(folder, { read: 'there is no manifest in a .yaml, .yml or .json file' });
  const troupe = await startTroupe(undefined);
  try {
    const k = troupe.kubectl.in('default');
    for (const definition of definitions) {
      const { group, names } = definition.spec;
      const samples = objects.filter(
        ({ apiVersion, kind }) => apiVersion.startsWith(`${group}/`) && kind === names.kind,
      );
      report(definition.metadata.name!, await checkDefinition(k, definition, samples));
    }
    report(`${objects.length} other objects`, await checkManifests(troupe.kubectl, objects));
    const names = definitions.map(({ metadata }) => `crd/${metadata.name}`);
    if (names.length > 0)
      report('all CRDs', { delete: (await troupe.kubectl.run(['delete', ...names, '--timeout=60s'])).stderr });
  } finally {
    await removeTroupe(troupe);
  }
}

/** Prints one line per name, followed by the output of any failed steps. */
function report(name: string, findings: Readonly<Record<string, string>>): void {
  const steps = Object.entries(findings);
  const bad = steps.filter(([, said]) => said !== '');
  process.stdout.write(
    `${bad.length === 0 ? 'ok  ' : 'FAIL'} ${name.padEnd(64)} ${steps.map(([step, said]) => (said ? `[${step}]` : step)).join(', ')}\n`,
  );
  for (const [step, said] of bad) process.stdout.write(`     ${step}: ${said.replaceAll('\n', '\n       ')}\n`);
  if (bad.length > 0) process.exitCode = 1;
}
