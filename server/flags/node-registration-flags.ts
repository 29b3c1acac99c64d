/** What a node registers with: labels and taints in the kubelet's syntax, and its external IP address. */
import { type Command, InvalidArgumentError } from 'commander';
import { EXTERNAL_ADDRESS_FLAG, findExternalAddressProblem } from '../../schemas/addresses/external-address.js';
import { labelValue, qualifiedName } from '../../schemas/meta/names.js';

export type NodeLabels = Readonly<Record<string, string>>;

export interface NodeTaint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

export interface NodeRegistrationFlags {
  readonly nodeLabels?: NodeLabels;
  readonly nodeTaints?: readonly NodeTaint[];
  readonly nodeExternalIp?: string;
}

const EFFECTS = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

export const withNodeRegistration = (command: Command): Command =>
  command
    .option(
      '--node-labels <list>',
      'Labels to register the node with, e.g. disk=ssd,topology.kubernetes.io/zone=a',
      addLabels,
    )
    .option('--node-taints <list>', 'Taints to register the node with, e.g. dedicated=db:NoSchedule', addTaints)
    .option(
      `${EXTERNAL_ADDRESS_FLAG} <address>`,
      "Public IPv4 address of the machine, for WireGuard, load balancers and the API's certificate",
      parseExternalAddress,
    );

function parseExternalAddress(text: string): string {
  const problem = findExternalAddressProblem(text);
  if (problem !== undefined) throw new InvalidArgumentError(problem);
  return text;
}

/** Parses `key=value,…`. The flag can be repeated. */
export function addLabels(list: string, before: NodeLabels = {}): NodeLabels {
  const entries = list.split(',').map((item): [string, string] => {
    if (!item.includes('=')) throw new InvalidArgumentError(`Write the label ${JSON.stringify(item)} as KEY=VALUE.`);
    return parsePair(item.trim());
  });
  return { ...before, ...Object.fromEntries(entries) };
}

/** Parses `key=value:Effect,key:Effect,…`. The flag can be repeated. */
export function addTaints(list: string, before: readonly NodeTaint[] = []): readonly NodeTaint[] {
  const taints = [...before];
  for (const item of list.split(',')) {
    const [pair = '', effect = '', ...rest] = item.trim().split(':');
    if (!EFFECTS.includes(effect) || rest.length > 0)
      throw new InvalidArgumentError(
        `Write the taint ${JSON.stringify(item)} as KEY=VALUE:EFFECT, with one of ${EFFECTS.join(', ')}.`,
      );
    const [key, value] = parsePair(pair);
    const taint = { key, ...(value !== '' && { value }), effect };
    if (taints.some((other) => isSameTaint(other, taint)))
      throw new InvalidArgumentError(`The taint ${key}:${effect} is given twice.`);
    taints.push(taint);
  }
  return taints;
}

/** A node has at most one taint for each key and effect. */
export const isSameTaint = (a: NodeTaint, b: NodeTaint): boolean => a.key === b.key && a.effect === b.effect;

function parsePair(pair: string): [string, string] {
  const [key = '', ...rest] = pair.split('=');
  const value = rest.join('=');
  const [problem] = [...qualifiedName(key), ...labelValue(value)];
  if (problem !== undefined) throw new InvalidArgumentError(`${JSON.stringify(pair)}: ${problem}.`);
  return [key, value];
}
