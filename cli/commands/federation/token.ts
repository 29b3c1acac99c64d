/** `troupe federation token`. The first one makes the cluster a hub. The hub stores only a hash of the secret. */
import { randomBytes } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { endpointOf, formatEndpoint } from '../../../bus/dial/proxy.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { unlessOffLimits } from '../../../features/federation/member-agent/member-api.js';
import type { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import type { FieldError } from '../../../schemas/errors.js';
import type { Allocation } from '../../../schemas/federation/allocation.js';
import { FEDERATION_NAMESPACE, NAME_LABEL } from '../../../schemas/federation/cluster-profile.js';
import {
  hubPaths,
  type MemberTokenRecord,
  recordData,
  recordIn,
  TOKEN_LABEL,
  tokenSecretOf,
} from '../../../schemas/federation/membership.js';
import { encodeJoinToken, hashCaKey } from '../../../schemas/fleet/join-token.js';
import { hashSecret } from '../../../schemas/fleet/token-rules.js';
import { validateLabels } from '../../../schemas/meta/label-selector.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { commandLine } from '../../../server/process/command-line.js';
import { listProfiles, requireTroupe } from './members.js';
import { withCluster } from './open-cluster.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

export interface TokenOptions extends ConnectOptions {
  readonly name?: string;
  readonly label?: readonly string[];
  readonly address?: readonly string[];
  readonly hours: number;
  readonly replace?: boolean;
}

const SECRET = { apiVersion: 'v1', kind: 'Secret' };

function parseLabels(pairs: readonly string[]): Record<string, string> {
  const labels: Record<string, string> = {};
  for (const pair of pairs) {
    const [, key, value] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    const errors: FieldError[] = [];
    if (key !== undefined) validateLabels(errors, { [key]: value! }, 'labels');
    const problem = key === undefined ? 'use KEY=VALUE' : key === NAME_LABEL ? 'use --name' : errors[0]?.message;
    if (problem !== undefined) throw new Error(`invalid --label ${JSON.stringify(pair)}: ${problem}`);
    labels[key!] = value!;
  }
  return labels;
}

function parsePlace(address: string): string {
  const url = URL.parse(address.includes('://') ? address : `https://${address}`);
  if (url?.protocol !== 'https:' || url.pathname !== '/' || url.username || url.search || url.host.includes(','))
    throw new Error(`members cannot reach the hub at ${JSON.stringify(address)}: pass --address HOST:PORT`);
  return formatEndpoint(endpointOf(url));
}

async function removeExpiredTokens(api: HttpMemberApi): Promise<void> {
  for (const secret of await api.list({ ...SECRET, namespace: FEDERATION_NAMESPACE, label: TOKEN_LABEL }))
    if ((recordIn<MemberTokenRecord>(secret)?.untilMs ?? 0) < Date.now()) await api.delete(secret);
}

/** The hub knows a member only by its name, so another cluster would take the place of one that has left. */
async function warnOfSingletons(api: HttpMemberApi, name: string): Promise<void> {
  const allocations = await api.list({ apiVersion: 'troupe.dev/v1', kind: 'Allocation' }).catch(unlessOffLimits);
  const held = ((allocations ?? []) as readonly Allocation[]).filter(
    ({ spec }) => spec.mode === 'Whole' && spec.type !== 'jobs.batch' && spec.clusters.some((one) => one.name === name),
  );
  if (held.length === 0) return;
  const more = held.length > 1 ? ` and ${held.length - 1} more` : '';
  stderr.line(
    `Warning: the former member ${name} may still run ${keyOfObject(held[0]!)}${more}. If another cluster joins under this name, it starts a second copy with empty volumes. Stop the first one, or choose another name.`,
  );
}

export function createToken(options: TokenOptions): Promise<{ token: string; places: readonly string[] }> {
  const { name, replace = false, hours } = options;
  const labels = parseLabels(options.label ?? []);
  if (replace && name === undefined) throw new Error('--replace requires --name');
  return withCluster(options, async (api, url) => {
    const places = (options.address ?? [url]).map(parsePlace);
    await requireTroupe(api);
    const isTaken = (await listProfiles(api)).some(({ metadata }) => metadata.name === name);
    if (isTaken !== replace)
      throw new Error(
        isTaken
          ? `the member ${name} already exists: choose another name, or add --replace`
          : `the member ${name} does not exist: omit --replace`,
      );
    if (name !== undefined && !replace) await warnOfSingletons(api, name);
    const authority = hashCaKey(await text(await api.requests.open('GET', hubPaths.ca)));
    await api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: FEDERATION_NAMESPACE } });
    await removeExpiredTokens(api);
    const [id, secret, untilMs] = [
      randomBytes(6).toString('hex'),
      randomBytes(16).toString('hex'),
      Date.now() + hours * 3_600_000,
    ];
    const uses = { hash: hashSecret(secret, {}), isControl: false, untilMs, usesLeft: 1, usedBy: [] };
    const record: MemberTokenRecord = { ...uses, member: name, isReplacing: replace, labels };
    await api.apply({
      ...SECRET,
      metadata: { ...tokenSecretOf(id), labels: { [TOKEN_LABEL]: 'true' } },
      data: recordData(record),
    });
    const kind = { isMember: true, isControl: false, isReplacing: replace };
    return { token: encodeJoinToken({ ...kind, id, secret, authority, untilMs, places }), places };
  });
}

export async function printToken(options: TokenOptions): Promise<void> {
  const { token, places } = await createToken(options);
  if (!options.address && /^(127\.|localhost:|\[::1\])/.test(places[0]!))
    stderr.line(
      `Only clusters on this machine can reach ${places[0]}. For others, pass --address HOST:PORT; a single-node hub must also be started with --api 0.0.0.0:PORT.`,
    );
  stdout.line(commandLine('federation', ['join', token]));
}
