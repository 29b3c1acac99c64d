/** Judges whether a site would survive the loss of each of its nodes. Pure. */
import { SITE_NODES_MAX } from '../../../../schemas/sites/neighbors.js';
import type { NodeLoss, SiteSettings } from '../../../../schemas/sites/site.js';
import { STANDBY } from '../../../../schemas/kinds/pod/spares.js';
import { truncate } from '../../../../schemas/text/truncate.js';
import type { HealingNode, HealingPod, Spare } from './healing-views.js';
import { findDelay, findRefusal, type SiteState } from './spare-plan.js';

/** These two bound the size of a Site's status. */
const REASONS_MAX = 10;
const REASON_LENGTH_MAX = 400;
/** A spare starts about 25 s after the loss, and must answer within 40 s. */
const PROBE_SECONDS_MAX = 12;

export interface SurvivalInput extends SiteState {
  readonly healing: NonNullable<SiteSettings['healing']>;
  /** Why the last attempt to give a pod a spare has failed. */
  failureOf(pod: HealingPod): string | undefined;
}

/** A site that is offline as a whole is judged by its last reports. */
export function judgeSurvival(site: SurvivalInput): NodeLoss[] {
  const all = [...site.nodes.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const isOffline = all.every(({ ready }) => ready === 'Unknown');
  return all.slice(0, SITE_NODES_MAX + 1).map((lost) => {
    const others = all.filter((node) => node !== lost && (isOffline || node.ready === 'True'));
    const found = findObstacles(site, lost, others);
    const reasons = found.slice(0, REASONS_MAX).map((reason) => truncate(reason, REASON_LENGTH_MAX));
    if (found.length > REASONS_MAX) reasons.push(`and ${found.length - REASONS_MAX} more`);
    return { node: lost.name, survives: found.length === 0, ...(found.length > 0 && { reasons }) };
  });
}

function findObstacles(site: SurvivalInput, lost: HealingNode, others: readonly HealingNode[]): string[] {
  if (site.nodes.size > SITE_NODES_MAX) return [`the site has more than ${SITE_NODES_MAX} nodes`];
  if (others.length === 0) return ['the site has no other ready node'];
  const unable = [lost, ...others].filter(({ canHeal }) => !canHeal);
  if (unable.length > 0)
    return unable.map(({ name }) => `node ${name} needs a newer agent, with Troupe's own pod network`);
  const losesAddress = site.healing.address !== undefined && others.every(({ addressProblem }) => addressProblem);
  return [
    ...others.flatMap(({ name, neighborProblem }) => (neighborProblem ? `node ${name}: ${neighborProblem}` : [])),
    ...findUnheard(lost, others),
    ...(losesAddress ? others.map(({ name, addressProblem }) => `node ${name}: ${addressProblem}`) : []),
    ...(lost.servesIngresses && !others.some((node) => node.servesIngresses) ? ['no other node serves Ingresses'] : []),
    ...findLostWorkloads(site, lost.name, new Set(others.map(({ name }) => name))),
  ];
}

/** In a site, a node whose agent has died stays Ready for minutes, with the conditions that it last reported. */
function findUnheard(lost: HealingNode, others: readonly HealingNode[]): string[] {
  const unheard = others.filter(({ name }) => lost.missed.includes(name));
  return unheard.map(({ name }) => `node ${name} may not take over, because ${lost.name} does not hear its agent`);
}

/** A workload survives if it has a ready pod on another node, or a spare that can start there. */
function findLostWorkloads(site: SurvivalInput, lost: string, others: ReadonlySet<string>): string[] {
  const titleOf = (pod: HealingPod): string =>
    site.views.workloadOf(pod)?.title ??
    `${pod.controller?.kind ?? 'Pod'} ${pod.namespace}/${pod.controller?.name ?? pod.name}`;
  const canTakeOver = (pod: HealingPod): boolean =>
    pod.spare?.reason === STANDBY && pod.spare.primary.node === lost && !findHandicap(pod as Spare, site);
  const isCover = (pod: HealingPod): boolean => others.has(pod.node) && (pod.wasReady || canTakeOver(pod));
  const pods = [...site.pods.values(), ...site.spares].filter(
    (pod) => !pod.isFinished && pod.controller?.kind !== 'Job',
  );
  return [...Map.groupBy(pods, titleOf)]
    .flatMap(([title, own]) => {
      const victim = own.find(({ node, spare }) => node === lost && (spare?.isStarted ?? true));
      if (!victim) return [];
      const reason = !own.some(isCover) ? explain(victim, site, others) : findStrandedPort(victim, own, site);
      return reason ? `${title}: ${reason}` : [];
    })
    .sort();
}

/** Returns why a prepared spare may not answer in time, if so. */
function findHandicap({ node, spare }: Spare, { nodes }: SiteState): string | undefined {
  const { pressure } = nodes.get(node) ?? {};
  if (pressure) return `its spare may fail to start, because node ${node} has ${pressure}`;
  const { probeSeconds = 0 } = spare.primary;
  if (probeSeconds <= PROBE_SECONDS_MAX) return undefined;
  const fix = `lower initialDelaySeconds or periodSeconds to ${PROBE_SECONDS_MAX} s`;
  return `its probes delay its spare by ${probeSeconds} s: ${fix}`;
}

/** The address does not follow a pod, and stays on the survivor after the spare has handed back. */
function findStrandedPort(
  { hostPort }: HealingPod,
  own: readonly HealingPod[],
  site: SurvivalInput,
): string | undefined {
  if (hostPort === undefined || site.healing.address === undefined) return undefined;
  const serves = (node: string): boolean => own.some((pod) => pod.node === node && pod.wasReady && !pod.spare);
  if ([...site.nodes.keys()].every(serves)) return undefined;
  return `the site's address does not forward its hostPort ${hostPort}: use a LoadBalancer Service instead`;
}

function explain(pod: HealingPod, site: SurvivalInput, others: ReadonlySet<string>): string {
  if (pod.spare) return 'only its spare is left';
  const spares = site.spares.filter(({ spare }) => spare.primary.uid === pod.uid);
  const own = spares.find(({ spare }) => spare.reason === STANDBY) ?? spares[0];
  if (!own)
    return (
      findRefusal(pod, site) ?? site.failureOf(pod) ?? findDelay(pod, site) ?? 'it gets a spare once its pod is ready'
    );
  if (own.node !== '' && !others.has(own.node)) return `its spare is on node ${own.node}, which is not ready`;
  const handicap = findHandicap(own, site);
  if (handicap) return handicap;
  const { message, isStarted } = own.spare;
  if (isStarted) return `its spare has already been started on node ${own.node}`;
  return `its spare is not ${own.node === '' ? 'scheduled' : 'ready to take over'}${message ? `: ${message}` : ' yet'}`;
}
