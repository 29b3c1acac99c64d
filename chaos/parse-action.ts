/** The one parser of faults, for commands and for a plan's steps. Its errors have one line. */
import {
  busEffects,
  killTargets,
  OUTAGE_MS_MIN,
  type OutageAction,
  outageTargets,
  pauseTargets,
} from '../schemas/chaos/faults-api.js';
import { type PodFaultAction, podFaultLimits } from '../schemas/chaos/pod-faults-api.js';
import { type BusEffect, chaosLimits } from '../schemas/messages/chaos.js';
import { durationMs, durationText } from '../server/process/durations.js';
import type { Action, TimedPodFault } from './actions.js';
import { ChaosError } from './chaos-error.js';
import { type FaultFlag, faultTable, type FaultVerb, type FaultWords } from './fault-table.js';
import { namesPods, parsePodSelection, type Target } from './pod-selection.js';
import { readStep } from './step-words.js';

type Flags = FaultWords['flags'];

/** Parses a step, which is a command's text after `troupe chaos`. */
export const parseAction = (line: string): Action => parseFault(readStep(line));

export function parseFault({ verb, words, flags: given }: FaultWords): Action {
  const flags = withDefaults(verb, given);
  if (flags['selector']?.trim() === '') throw new ChaosError('-l needs a label selector, e.g. -l app=web');
  if (isBusEffect(verb)) return parseBusFault(verb, words, flags);
  const target = parseTarget(verb, words);
  if (verb === 'kill') return parseKill(target, flags);
  if (verb === 'pause') return parsePause(target, flags);
  if (verb === 'power-off' || verb === 'cut-off') return parseOutage(verb, target, flags);
  return parsePodFault(verb, target, flags);
}

const isBusEffect = (verb: FaultVerb): verb is BusEffect => busEffects.some((effect) => effect === verb);

function withDefaults(verb: FaultVerb, given: Flags): Flags {
  const flags: readonly FaultFlag[] = faultTable[verb].flags;
  return Object.fromEntries(flags.map(({ name, byDefault }) => [name, given[name] ?? byDefault]));
}

/** Reads `TYPE`, `TYPE NAME` or `TYPE/NAME`. A name may contain slashes, as an actor's address does. */
function parseTarget(verb: FaultVerb, [first = '', second, ...others]: readonly string[]): Target {
  const [type = '', attached] = first.split(/\/(.*)/s);
  const name = attached ?? second;
  if (type === '' || name === '' || others.length > 0 || (attached !== undefined && second !== undefined))
    throw new ChaosError(`${verb} takes one TYPE/NAME or TYPE NAME, e.g. ${verb} ${faultTable[verb].examples[0]}`);
  return { type, name };
}

function parseKill(target: Target, flags: Flags): Action {
  if (namesPods(target.type)) return { kind: 'kill', ...parsePodSelection(target, flags) };
  if (target.type === 'node') throw new ChaosError('cannot kill a node: use power-off node/NAME, or kill agent/NAME');
  const what = killTargets.find((known) => known === target.type);
  if (!what)
    throw new ChaosError(
      `cannot kill ${quoted(target.type)}: use ${orList(killTargets)} for Troupe itself, or pod, pods or deployment/NAME`,
    );
  if (target.name === undefined && (what === 'actor' || what === 'shard'))
    throw new ChaosError(`name the ${what}: \`troupe actors\` lists them, and '*' picks one at random`);
  return { kind: 'kill', what, ...parsePart(target, flags) };
}

function parsePause(target: Target, flags: Flags): Action {
  const what = oneOf('pause', target, pauseTargets);
  return { kind: 'pause', what, ...parsePart(target, flags), forMs: faultDurationMs(flags, 0) };
}

function parseOutage(action: OutageAction, target: Target, flags: Flags): Action {
  const what = oneOf(action, target, outageTargets[action]);
  return { kind: 'outage', action, what, ...parsePart(target, flags), forMs: faultDurationMs(flags, OUTAGE_MS_MIN) };
}

/** Reads the selection of a part of the cluster itself. */
function parsePart({ type, name }: Target, flags: Flags): { select: string | undefined; labels: string | undefined } {
  const podFlag = ['namespace', 'node', 'one'].find((flag) => flags[flag] !== undefined);
  if (podFlag) throw new ChaosError(`--${podFlag} applies only to pods: select the ${type} by its name`);
  if (flags['selector'] !== undefined && type !== 'node' && type !== 'agent')
    throw new ChaosError(`-l applies only to pods, nodes and their agents: select the ${type} by its name`);
  return { select: name, labels: flags['selector'] };
}

function parsePodFault(action: PodFaultAction, target: Target, flags: Flags): TimedPodFault {
  if (!namesPods(target.type))
    throw new ChaosError(
      `cannot ${action} ${quoted(target.type)}: write ${action} pod for one match, ${action} pods for all, or ${action} deployment/NAME`,
    );
  const selection = parsePodSelection(target, flags);
  const forMs = faultDurationMs(flags, podFaultLimits.forMsMin);
  const rate = action === 'drop-packets' ? packetRate(flags) : undefined;
  const delayMs = action === 'latency' ? packetDelayMs(flags) : undefined;
  return { kind: 'pod', ...selection, fault: { action, forMs, rate, delayMs } };
}

function packetDelayMs(flags: Flags): number {
  const { delayMsMin, delayMsMax } = podFaultLimits;
  const ms = flags['by'] ? durationMs(flags['by']) : 0;
  if (ms >= delayMsMin && ms <= delayMsMax) return Math.round(ms);
  throw new ChaosError(`--by must be from ${durationText(delayMsMin)} to ${durationText(delayMsMax)}, e.g. --by 200ms`);
}

function packetRate(flags: Flags): number {
  const rate = Number(flags['rate']);
  if (rate >= podFaultLimits.rateMin && rate <= 1) return rate;
  throw new ChaosError(`--rate must be from ${podFaultLimits.rateMin} to 1`);
}

function parseBusFault(effect: BusEffect, [subject, ...others]: readonly string[], flags: Flags): Action {
  if (!subject || others.length > 0) throw new ChaosError(`write ${effect} SUBJECT, e.g. ${effect} changes.pods`);
  if (namesPods(subject.split('/')[0]!) && subject.includes('/'))
    throw new ChaosError(
      `${effect} affects Troupe's own messages: for the packets of pods, use latency or drop-packets`,
    );
  const rateText = flags['rate']!;
  const rate = Number(rateText);
  if (rateText.trim() === '' || !(rate >= 0 && rate <= 1))
    throw new ChaosError(`the rate must be a number from 0 to 1, not ${quoted(rateText)}`);
  const delayMs = effect === 'delay' ? durationMs(flags['by']!) : 0;
  return { kind: 'bus', fault: { effect, subject, rate, delayMs, forMs: faultDurationMs(flags, 0) } };
}

function faultDurationMs(flags: Flags, minMs: number): number {
  if (!flags['for']) throw new ChaosError('--for is missing, e.g. --for 10s');
  const ms = durationMs(flags['for']);
  if (ms < minMs) throw new ChaosError(`--for must be at least ${durationText(minMs)}`);
  if (ms > chaosLimits.forMsMax)
    throw new ChaosError(`a fault can last at most ${chaosLimits.forMsMax / 60_000} minutes`);
  return ms;
}

function oneOf<T extends string>(verb: FaultVerb, { type }: Target, types: readonly T[]): T {
  const found = types.find((known) => known === type);
  if (!found) throw new ChaosError(`cannot ${verb} ${quoted(type)}: use ${orList(types)}`);
  return found;
}

const quoted = (text: string): string => JSON.stringify(text);
const orList = (words: readonly string[]): string =>
  words.length === 1 ? words[0]! : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
