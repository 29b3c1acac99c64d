/**
 * Parses and formats chaos actions. The command line and plans share one syntax, for example `kill host h1` or
 * `drop changes.> --rate 0.1 --for 30s`.
 */
import { busEffects, type ClusterFault, killTargets, pauseTargets } from '../../../schemas/chaos/faults-api.js';
import { type BusEffect, chaosLimits } from '../../../schemas/messages/chaos.js';
import {
  type PodFault,
  type PodFaultAction,
  podFaultActions,
  podFaultLimits,
} from '../../../schemas/chaos/pod-faults-api.js';
import type { PodSelection } from './select-pods.js';
import { ChaosError } from './chaos-error.js';
import { durationMs, durationText } from '../../../server/process/durations.js';

interface PodKill {
  readonly kind: 'kill';
  readonly what: 'pod';
  readonly select: string;
}

export interface TimedPodFault extends PodSelection {
  readonly kind: 'pod';
  readonly fault: PodFault;
}

/** An action that also has a command of its own. */
export type CommandAction = ClusterFault | PodKill;
export type Action = CommandAction | TimedPodFault;

export const isPodKill = (action: Action): action is PodKill => action.kind === 'kill' && action.what === 'pod';

export const targetsPods = (action: Action): boolean => action.kind === 'pod' || isPodKill(action);

/** Through the API, any cluster accepts faults in pods, and kills of actors. */
export const needsAllowChaos = (action: Action): boolean =>
  !targetsPods(action) && (action.kind !== 'kill' || action.what !== 'actor');

const effects: readonly string[] = busEffects;
const flagsOf: Readonly<Record<string, readonly string[]>> = {
  kill: [],
  pause: ['for'],
  drop: ['rate', 'for'],
  delay: ['rate', 'for', 'by'],
  duplicate: ['rate', 'for'],
  isolate: ['node', 'for'],
  'drop-packets': ['node', 'rate', 'for'],
  freeze: ['node', 'for'],
};

const defaultDelay = '200ms';

/** Throws a one-line ChaosError if the action is invalid. */
export function parseAction(line: string): Action {
  const { words, flags } = split(line);
  const [verb = '', ...rest] = words;
  const allowed = Object.hasOwn(flagsOf, verb) ? flagsOf[verb] : undefined;
  if (!allowed)
    throw new ChaosError(
      `${quoted(line)}: unknown action ${quoted(verb)}; use one of ${Object.keys(flagsOf).join(', ')}`,
    );
  for (const flag of flags.keys())
    if (!allowed.includes(flag)) throw new ChaosError(`${quoted(line)}: ${verb} has no --${flag}`);
  if (rest.length !== (effects.includes(verb) ? 1 : 2))
    throw new ChaosError(
      `${quoted(line)}: write ${effects.includes(verb) ? `${verb} SUBJECT` : `${verb} WHAT SELECTOR`}`,
    );
  if (verb === 'kill') return parseKill(rest[0]!, rest[1]!);
  if (verb === 'pause') return parsePause(rest[0]!, rest[1]!, requireFlag(flags, 'for', line));
  const podAction = podFaultActions.find((known) => known === verb);
  if (podAction) return parsePodFault(podAction, rest, flags, line);
  return parseBusFault(verb as BusEffect, rest[0]!, {
    rate: flags.get('rate') ?? '1',
    for: requireFlag(flags, 'for', line),
    by: flags.get('by'),
  });
}

function parsePodFault(
  action: PodFaultAction,
  [what, select = '']: readonly string[],
  flags: ReadonlyMap<string, string>,
  line: string,
): TimedPodFault {
  const invalid = (why: string) => new ChaosError(`${quoted(line)}: ${why}`);
  const { forMsMin, rateMin } = podFaultLimits;
  if (what !== 'pod' && what !== 'pods') throw invalid(`write ${action} pod for one match, or ${action} pods for all`);
  const [forMs, node] = [faultDurationMs(requireFlag(flags, 'for', line)), flags.get('node')];
  if (forMs < forMsMin) throw invalid(`--for must be at least ${durationText(forMsMin)}`);
  if (node === '' || (node?.includes(',') && node.includes('*')))
    throw invalid('--node takes names with commas between them, or one pattern');
  const rate = action === 'drop-packets' ? Number(flags.get('rate')) : undefined;
  if (rate !== undefined && !(rate >= rateMin && rate <= 1)) throw invalid(`--rate must be from ${rateMin} to 1`);
  return { kind: 'pod', what, select, node, fault: { action, forMs, rate } };
}

/** Throws ChaosError if `what` cannot be killed. */
export function parseKill(what: string, select: string): CommandAction {
  if (what === 'pod') return { kind: 'kill', what, select };
  const target = killTargets.find((known) => known === what);
  if (!target)
    throw new ChaosError(`cannot kill ${quoted(what)}: use ${orList(killTargets)} for Troupe itself, or pod`);
  return { kind: 'kill', what: target, select };
}

/** Throws ChaosError if `what` cannot be paused or `time` is not a duration. */
export function parsePause(what: string, select: string, time: string): CommandAction {
  const target = pauseTargets.find((known) => known === what);
  if (!target) throw new ChaosError(`cannot pause ${quoted(what)}: use ${orList(pauseTargets)}`);
  return { kind: 'pause', what: target, select, forMs: faultDurationMs(time) };
}

/** Throws ChaosError if the rate or a duration is invalid. */
export function parseBusFault(
  effect: BusEffect,
  subject: string,
  options: { readonly rate: string; readonly for: string; readonly by?: string | undefined },
): CommandAction {
  const rate = Number(options.rate);
  if (options.rate.trim() === '' || !(rate >= 0 && rate <= 1))
    throw new ChaosError(`the rate must be a number from 0 to 1, not ${quoted(options.rate)}`);
  const delayMs = effect === 'delay' ? durationMs(options.by ?? defaultDelay) : 0;
  return { kind: 'bus', fault: { effect, subject, rate, delayMs, forMs: faultDurationMs(options.for) } };
}

/** Formats an action in the syntax that `parseAction` reads. */
export function actionText(action: Action): string {
  if (action.kind === 'kill') return `kill ${action.what} ${action.select}`;
  if (action.kind === 'pause') return `pause ${action.what} ${action.select} --for ${durationText(action.forMs)}`;
  if (action.kind === 'pod') {
    const { what, select, node, fault } = action;
    const flags = `${node ? ` --node ${node}` : ''}${fault.rate ? ` --rate ${fault.rate}` : ''}`;
    return `${fault.action} ${what} ${select}${flags} --for ${durationText(fault.forMs)}`;
  }
  const { effect, subject, rate, delayMs, forMs } = action.fault;
  const by = effect === 'delay' ? ` --by ${durationText(delayMs)}` : '';
  return `${effect} ${subject} --rate ${rate}${by} --for ${durationText(forMs)}`;
}

/** Returns how long the fault lasts before it expires, or 0 for a kill. */
export function actionDurationMs(action: Action): number {
  if (action.kind === 'kill') return 0;
  return action.kind === 'pause' ? action.forMs : action.fault.forMs;
}

function faultDurationMs(text: string): number {
  const ms = durationMs(text);
  if (ms > chaosLimits.forMsMax)
    throw new ChaosError(`a fault can last at most ${chaosLimits.forMsMax / 60_000} minutes`);
  return ms;
}

function split(line: string): { words: string[]; flags: Map<string, string> } {
  const [words, flags] = [[] as string[], new Map<string, string>()];
  const tokens = line.trim().split(/\s+/);
  for (let i = 0; i < tokens.length; i++) {
    const match = /^--([a-z]+)(?:=(.*))?$/.exec(tokens[i]!);
    if (!match) words.push(tokens[i]!);
    else if (match[1] === 'node' && flags.has('node'))
      throw new ChaosError(`${quoted(line)}: --node is repeated; write --node m1,m2`);
    else flags.set(match[1]!, match[2] ?? tokens[++i] ?? '');
  }
  return { words, flags };
}

function requireFlag(flags: ReadonlyMap<string, string>, flag: string, line: string): string {
  const value = flags.get(flag);
  if (!value) throw new ChaosError(`${quoted(line)}: --${flag} is missing, e.g. --${flag} 10s`);
  return value;
}

const quoted = (text: string): string => JSON.stringify(text);
const orList = (words: readonly string[]): string => `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
