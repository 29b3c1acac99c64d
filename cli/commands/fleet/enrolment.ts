/** `troupe enrolment`: creates, lists and revokes enrolment tokens, and decides on the machines that wait for approval. */
import { hasUseFor, withDecision } from '../../../fleet/join/approval-queue.js';
import type { Applicant, TokenRecord } from '../../../schemas/fleet/token-record.js';
import { createJoinToken, readTokens, tokenContextOf } from '../../../fleet/join/join-tokens.js';
import { assertOwnCluster, type MachinesOptions, withCluster } from '../../../fleet/state/cluster-access.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { FleetRecords } from '../../../fleet/state/fleet-records.js';
import { parseJoinToken } from '../../../schemas/fleet/join-token.js';
import { tokenSecretName } from '../../../schemas/fleet/machine-record.js';
import { commandLine, followUpLine } from '../../../server/process/command-line.js';
import { stderr } from '../../../server/process/terminal.js';
import type { Site } from '../../../schemas/sites/site.js';
import { columnsOf } from '../../../server/process/table.js';
import { decideReturn, readReturning } from '../../../fleet/join/former-machines.js';
import { formerIdOf } from '../../../schemas/fleet/former-machine.js';

/** The record also changes whenever a machine applies or joins. */
const CONFLICT_RETRIES_MAX = 20;

interface CreateOptions extends MachinesOptions {
  readonly site: string;
  readonly days: number;
  readonly uses: number;
  readonly requireApproval: boolean;
  readonly public?: boolean;
}

export function createEnrolmentToken(options: CreateOptions): Promise<string> {
  const enrolment = options.requireApproval ? { applicants: [] } : {};
  const wanted = { ...options, isControl: false, hours: options.days * 24, enrolment };
  return withCluster(options, async (records, client) => {
    await assertOwnCluster(options);
    // Only the warning needs the list.
    const sites = await client.get<{ items: Site[] }>('/apis/troupe.dev/v1/sites').catch(() => undefined);
    const token = await createJoinToken(wanted, tokenContextOf(new FleetDirectory(options.fleet), records), Date.now());
    if (sites && !sites.items.some(({ metadata }) => metadata.name === options.site))
      stderr.line(`Warning: Site ${options.site} does not exist: check the name with \`${followUpLine('sites')}\`.`);
    return `Created enrolment token ${parseJoinToken(token).id} for site ${options.site}. Run this in the disk image:\n\n  ${commandLine('enrolment', ['prepare', token])}\n`;
  });
}

const enrolmentTokens = async (records: FleetRecords) =>
  (await readTokens(records)).filter(({ value }) => value.enrolment);
const applicantsOf = ({ enrolment }: TokenRecord) => enrolment?.applicants ?? [];
const timeOf = (ms: number) => new Date(ms).toISOString().replace(/\.\d+/, '');

export async function listEnrolment(options: MachinesOptions): Promise<string> {
  const [stored, returning] = await withCluster(options, (records) =>
    Promise.all([enrolmentTokens(records), readReturning(records)]),
  );
  const tokens = stored.map(({ id, value: { site = '', untilMs, usesLeft, enrolment } }) => ({
    id,
    site,
    expires: timeOf(untilMs),
    usesLeft,
    approval: enrolment?.applicants ? 'required' : 'automatic',
  }));
  const machines = stored.flatMap(({ id, value }) =>
    applicantsOf(value).map(({ name, state, sinceMs, hardware }) => ({
      name,
      site: value.site ?? '',
      token: id,
      state: state as string,
      since: timeOf(sinceMs),
      hardware,
    })),
  );
  for (const { machine, state, sinceMs } of returning) {
    const { name, site = '' } = machine;
    machines.push({
      name,
      site,
      token: formerIdOf(machine),
      state,
      since: timeOf(sinceMs),
      hardware: '(joined earlier)',
    });
  }
  if (options.output === 'json') return `${JSON.stringify({ tokens, machines }, undefined, 2)}\n`;
  if (tokens.length + machines.length === 0)
    return `No enrolment tokens. Create one with \`${followUpLine('enrolment', ['create', '--site', 'NAME'])}\`.\n`;
  const table = (head: string[], rows: readonly object[]) =>
    rows.length === 0 ? [] : `${columnsOf([head, ...rows.map((row) => Object.values(row).map(String))]).join('\n')}\n`;
  return [
    table(['TOKEN', 'SITE', 'EXPIRES', 'USES LEFT', 'APPROVAL'], tokens),
    table(['MACHINE', 'SITE', 'TOKEN', 'STATE', 'SINCE', 'HARDWARE'], machines),
  ]
    .flat()
    .join('\n');
}

export function revokeEnrolmentToken(id: string, options: MachinesOptions): Promise<string> {
  return withCluster(options, async (records) => {
    if (!(await enrolmentTokens(records)).some((token) => token.id === id))
      throw new Error(`enrolment token ${id} not found: \`${followUpLine('enrolment')}\` lists the tokens`);
    await records.remove(tokenSecretName(id));
    return `Revoked enrolment token ${id}. Machines that have joined with it stay in the cluster.\n`;
  });
}

export function decideEnrolment(
  name: string,
  state: Applicant['state'],
  options: MachinesOptions & { readonly token?: string },
): Promise<string> {
  return withCluster(options, async (records) => {
    for (let attempt = 0; attempt < CONFLICT_RETRIES_MAX; attempt++) {
      const [token, another] = (await enrolmentTokens(records)).filter(
        ({ id, value }) => id === (options.token ?? id) && applicantsOf(value).some((other) => other.name === name),
      );
      const [former, twin] = (await readReturning(records)).filter(
        ({ machine }) => machine.name === name && [undefined, formerIdOf(machine)].includes(options.token),
      );
      if (former && (twin ?? token))
        throw new Error(
          `machine ${name} has applied several times: choose one with --token ${formerIdOf(former.machine)}`,
        );
      if (former) {
        await decideReturn(records, former.machine, state === 'Approved');
        return `${state} ${name}.${state === 'Approved' ? ' It reconnects within five minutes, and keeps its volumes.' : ''}\n`;
      }
      if (!token)
        throw new Error(`machine ${name} has not applied: \`${followUpLine('enrolment')}\` lists those that have`);
      if (another)
        throw new Error(`machine ${name} has applied with several tokens: choose one with --token ${token.id}`);
      if (state === 'Approved' && !hasUseFor(token.value, name))
        throw new Error(
          `the token of ${name} has no use left for it: deny another approved machine, or give this one a new token from \`${followUpLine('enrolment', ['create'])}\``,
        );
      if (
        await records.replace(tokenSecretName(token.id), 'token', withDecision(token.value, name, state), token.version)
      )
        return state === 'Approved'
          ? `Approved ${name}. It joins at its next attempt, within five minutes.\n`
          : `Denied ${name}.\n`;
    }
    throw new Error(`the token of ${name} was modified concurrently: run the command again`);
  });
}
