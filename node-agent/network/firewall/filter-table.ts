/** Parses the output of `iptables -S`, and computes the commands that bring Troupe's chains up to date. Pure. */
import type { OwnChain } from './iptables-chains.js';

export interface ListedChain {
  /** Only built-in chains have one. */
  readonly policy?: string | undefined;
  /** Without the leading `-A CHAIN`. */
  readonly rules: string[];
}

export type FilterTable = ReadonlyMap<string, ListedChain>;

export function parseFilterTable(listed: string): FilterTable {
  const table = new Map<string, ListedChain>();
  for (const [, verb, name, rest] of listed.matchAll(/^-([PNA]) (\S+)(?: (.*))?$/gm)) {
    if (verb === 'A') table.get(name!)?.rules.push(rest ?? '');
    else table.set(name!, { policy: rest, rules: [] });
  }
  return table;
}

export const rulesIn = (table: FilterTable, chain: string): readonly string[] => table.get(chain)?.rules ?? [];

const isOwnJump = (rule: string): boolean => rule.startsWith('-j TROUPE-');

/** A machine whose firewall filters nothing gets no rules. */
const filters = (table: FilterTable, hook: string): boolean =>
  table.get(hook)?.policy === 'DROP' || !rulesIn(table, hook).every(isOwnJump);

/** Docker runs DOCKER-USER before its own rules. After `iptables -F`, the chain exists but nothing jumps to it. */
export const parentOf = (table: FilterTable, { hook }: Pick<OwnChain, 'hook'>): string =>
  hook === 'FORWARD' && rulesIn(table, hook).includes('-j DOCKER-USER') ? 'DOCKER-USER' : hook;

/** Whether no packet gets past the rule. iptables refuses loops between chains. */
export function dropsAll(table: FilterTable, rule: string): boolean {
  const [, target] = /^(?:-m comment --comment (?:"[^"]*"|\S+) )?-[jg] (\S+)/.exec(rule) ?? [];
  if (target === undefined || target === 'DROP' || target === 'REJECT') return target !== undefined;
  const rules = rulesIn(table, target);
  return !rules.some((one) => one.endsWith('-j RETURN')) && rules.some((one) => dropsAll(table, one));
}

/** The index in `rules` of the first one that stands for the default verdict. ufw logs a packet as blocked there. */
function endOfRules(table: FilterTable, rules: readonly string[]): number {
  const index = rules.findIndex((rule) => /^-j ufw6?-after-/.test(rule) || dropsAll(table, rule));
  return index < 0 ? rules.length : index;
}

export const commentsIn = (table: FilterTable, chain: string): readonly string[] =>
  rulesIn(table, chain).map((rule) => /--comment "([^"]*)"/.exec(rule)?.[1] ?? '');

/** Whether the chain should exist on this machine. */
export const isNeeded = (table: FilterTable, { rules, hook }: OwnChain): boolean =>
  rules.size > 0 && filters(table, hook);

/**
 * Returns lines for `iptables-restore --noflush`, or none if nothing needs to change. `obsolete` lists rules to delete
 * if they exist, as `CHAIN RULE`.
 */
export function planChanges(listed: FilterTable, chains: readonly OwnChain[], obsolete: readonly string[]): string[] {
  const table = structuredClone(listed); // Follows the changes, since a rule is inserted by its number.
  const [declarations, commands]: [string[], string[]] = [[], []];
  const remove = (parent: string, rule: string) => {
    const rules = table.get(parent)?.rules ?? [];
    for (let index = rules.indexOf(rule); index >= 0; index = rules.indexOf(rule)) {
      rules.splice(index, 1);
      commands.push(`-D ${parent} ${rule}`);
    }
  };
  for (const line of obsolete) remove(line.split(' ', 1)[0]!, line.slice(line.indexOf(' ') + 1));
  for (const chain of chains) {
    const { name, rules, position } = chain;
    const [jump, isWanted, parent] = [`-j ${name}`, isNeeded(table, chain), parentOf(table, chain)];
    const isInPlace = isWanted && hasJump(table, parent, chain);
    for (const other of table.keys()) if (other !== parent || !isInPlace) remove(other, jump);
    if (!isWanted) {
      if (table.has(name)) commands.push(`-F ${name}`, `-X ${name}`);
      continue;
    }
    if (commentsIn(table, name).join() !== [...rules.keys()].join()) {
      declarations.push(`:${name} - [0:0]`); // Creates or empties the chain.
      for (const rule of rules.values()) commands.push(`-A ${name} ${rule}`);
    }
    if (isInPlace) continue;
    const siblings = table.get(parent)!.rules;
    const index = position === 'first' ? 0 : endOfRules(table, siblings);
    commands.push(index === siblings.length ? `-A ${parent} ${jump}` : `-I ${parent} ${index + 1} ${jump}`);
    siblings.splice(index, 0, jump);
  }
  return [...declarations, ...commands];
}

/** A rule that the administrator inserts above a `first` chain stays there. */
function hasJump(table: FilterTable, parent: string, { name, position }: OwnChain): boolean {
  const rules = rulesIn(table, parent);
  const index = rules.indexOf(`-j ${name}`);
  if (index < 0 || position === 'first') return index >= 0;
  const end = endOfRules(table, rules);
  return index < end && rules.slice(index, end).every(isOwnJump);
}
