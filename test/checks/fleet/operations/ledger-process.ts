/** The process of ledger.ts. Its arguments are a fleet file, and one kubeconfig for each machine. */
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterClient } from '../../../../client/cluster-client.js';
import { judgeFleet } from '../../../../fleet/health/judge-fleet.js';
import { queryMemberHealth } from '../../../../fleet/health/query-member-health.js';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const EVERY_MS = 1_000;
const ANSWER_MAX_MS = 3_000;

export type LedgerQuestion = { readonly kind: 'count' | 'health' | 'lost'; readonly machine: number };

const directory = new FleetDirectory(process.argv[2]!);
const settings = { retry: 'never', keepsServer: true, isDirect: true } as const;
const clients = await Promise.all(
  process.argv.slice(3).map((kubeconfig) => ClusterClient.connect({ kubeconfig }, settings)),
);
const acknowledged = clients.map((): string[] => []);

async function write(client: ClusterClient, machine: number): Promise<void> {
  for (let i = 0; ; i++, await pause(EVERY_MS)) {
    const name = `ledger-${machine}-${i}`;
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } };
    const response = await client.open('POST', CONFIG_MAPS, { body }, ANSWER_MAX_MS).catch(() => undefined);
    if (response?.resume()) acknowledged[machine]!.push(name);
  }
}

async function answer({ kind, machine }: LedgerQuestion) {
  if (kind === 'count') return acknowledged[machine]!.length;
  if (kind === 'health') return judgeFleet(directory.read(), await queryMemberHealth(directory.read(), directory));
  const known = acknowledged.flat();
  const { items } = await clients[machine]!.get<{ items: readonly { metadata: { name: string } }[] }>(CONFIG_MAPS);
  const stored = new Set(items.map(({ metadata }) => metadata.name));
  return known.filter((name) => !stored.has(name));
}

clients.forEach((client, machine) => void write(client, machine));
process.on('message', (question: LedgerQuestion) => {
  answer(question).then(
    (value) => process.send!({ value }),
    (error: Error) => process.send!({ error: error.message }),
  );
});
process.on('disconnect', () => process.exit());
