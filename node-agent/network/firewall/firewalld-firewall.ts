/**
 * Applies firewall rules as firewalld policies, which hold for every zone and leave the zones unchanged. The policies
 * are permanent, so that a reload interrupts nothing. firewalld adds or deletes a policy only at a reload; changing the
 * rules of one needs none.
 */
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { type FirewallOwner, type FirewallRule, familyOf, isSpecific } from './firewall-rule.js';
import {
  CONFIG_OBJECT,
  callFirewalld,
  FIREWALLD_DIRECTORY,
  reloadKeepingZones,
  type Settings,
  settingsArguments,
} from './firewalld-bus.js';

export interface Policy {
  /** At most 18 characters. */
  readonly name: string;
  /** `HOST` for local input, `ANY` for forwarding. */
  readonly egress: 'HOST' | 'ANY';
  /** Rich rule → its purpose. */
  readonly rules: ReadonlyMap<string, string>;
}

/** A positive priority runs after the zones' own rules, so the administrator can still reject what Troupe accepts. */
const PRIORITY = 30_000;

/** Returns all of the owner's policies, also those without rules. firewalld accepts translated connections itself. */
export function ownPolicies({ mark, role }: FirewallOwner, rules: readonly FirewallRule[]): readonly Policy[] {
  const policy = (suffix: string, egress: Policy['egress'], kinds: readonly FirewallRule['kind'][]): Policy => ({
    name: `troupe-${mark}-${suffix}`,
    egress,
    rules: new Map(rules.filter(({ kind }) => kinds.includes(kind)).map((rule) => [richRule(rule), rule.purpose])),
  });
  if (role === 'control-plane') return [policy('cp', 'HOST', ['port'])];
  return [policy('in', 'HOST', ['port', 'pod-port', 'ipvs']), policy('fw', 'ANY', ['from-pods', 'to-pods'])];
}

/** In the form in which firewalld prints it. */
function richRule(rule: FirewallRule): string {
  const { source, destination, protocol, port } = rule;
  const parts = [
    `rule family="${familyOf(rule).toLowerCase()}"`,
    isSpecific(source) && `source address="${source}"`,
    isSpecific(destination) && `destination address="${destination}"`,
    protocol && `port port="${port}" protocol="${protocol.toLowerCase()}"`,
    'accept',
  ];
  return parts.filter(Boolean).join(' ');
}

/** Returns the rich rules in effect, or undefined if the policy is not loaded. */
export async function loadedRules(name: string): Promise<ReadonlySet<string> | undefined> {
  const settings = await callFirewalld<Settings>('policy.getPolicySettings', ['s', name]).catch(ignoreUnknownPolicy);
  return settings && new Set(settings['rich_rules']?.data as string[] | undefined);
}

/**
 * Makes the owner's policies contain exactly `rules`, and deletes those that would be empty. Returns whether it reloaded
 * firewalld. Idempotent.
 */
export async function applyFirewalld(owner: FirewallOwner, rules: readonly FirewallRule[]): Promise<boolean> {
  let needsReload = false;
  for (const policy of ownPolicies(owner, rules)) {
    const [loaded, wanted] = [await loadedRules(policy.name), new Set(policy.rules.keys())];
    if (wanted.size === 0 ? !loaded : loaded?.size === wanted.size && [...wanted].every((rule) => loaded.has(rule)))
      continue;
    const richRules = { rich_rules: { type: 'as', data: [...wanted] } };
    // Saved first: if this process is killed, the next one still finds the loaded policy outdated.
    await savePolicy(policy, richRules);
    if (!loaded || wanted.size === 0) needsReload = true;
    else await callFirewalld('policy.setPolicySettings', ['sa{sv}', policy.name, ...settingsArguments(richRules)]);
  }
  if (needsReload) await reloadKeepingZones();
  return needsReload;
}

async function savePolicy({ name, egress, rules }: Policy, richRules: Settings): Promise<void> {
  const settings = settingsArguments({
    description: { type: 's', data: 'Maintained by Troupe, which reverts changes.' },
    target: { type: 's', data: 'CONTINUE' },
    priority: { type: 'i', data: PRIORITY },
    ingress_zones: { type: 'as', data: ['ANY'] },
    egress_zones: { type: 'as', data: [egress] },
    ...richRules,
  });
  const saved = await callFirewalld<string>('config.getPolicyByName', ['s', name], CONFIG_OBJECT).catch(
    ignoreUnknownPolicy,
  );
  if (rules.size === 0) {
    if (saved) await callFirewalld('config.policy.remove', [], saved);
  } else if (saved) await callFirewalld('config.policy.update', ['a{sv}', ...settings], saved);
  else await callFirewalld('config.addPolicy', ['sa{sv}', name, ...settings], CONFIG_OBJECT);
}

/** Deletes the backups that firewalld makes of a policy, and the policies of a firewalld that is stopped. */
export async function removePolicyFiles(owner: FirewallOwner): Promise<void> {
  for (const { name } of ownPolicies(owner, []))
    for (const file of [`${name}.xml`, `${name}.xml.old`])
      await rm(path.join(FIREWALLD_DIRECTORY, 'policies', file), { force: true });
}

function ignoreUnknownPolicy(error: Error): undefined {
  if (!error.message.includes('INVALID_POLICY')) throw error;
}
