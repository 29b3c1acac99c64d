/** Decides which kind of workload runs a service. */
import type { Project, Service } from '../project.js';
import type { Notices } from './notices.js';

export interface RunMode {
  readonly kind: 'Deployment' | 'DaemonSet' | 'Job';
  readonly replicas: number;
  readonly mustComplete: boolean;
  /** How often a Job is restarted after a failure. Undefined for no limit. */
  readonly retries?: number;
}

interface Restart {
  readonly condition: 'never' | 'on-failure' | 'always' | undefined;
  readonly retries?: number;
  readonly keys: readonly string[];
}

const CONDITIONS = new Map<string, Restart['condition']>([
  ['no', 'never'],
  ['none', 'never'],
  ['false', 'never'],
  ['on-failure', 'on-failure'],
  ['always', 'always'],
  ['any', 'always'],
  ['unless-stopped', 'always'],
]);

export const isGlobal = (service: Service): boolean => service.deploy?.mode === 'global';

export const replicasOf = (service: Service): number => service.scale ?? service.deploy?.replicas ?? 1;

/** As in Compose, `deploy.restart_policy` takes precedence, and a limit of 0 means none. */
function restartOf(name: string, { deploy, restart }: Service, notices: Notices): Restart {
  const policy = deploy?.restart_policy;
  const keys = policy ? ['deploy', 'restart_policy'] : ['restart'];
  const text = policy ? `${policy.condition ?? 'any'}:${policy.max_attempts ?? 0}` : restart;
  if (!text) return { condition: undefined, keys };
  const [, word = '', limit = '0'] = /^([a-z-]+)(?::(\d{1,9}))?$/.exec(text) ?? [];
  const condition = CONDITIONS.get(word);
  if (!condition) {
    const expected = policy ? 'none, on-failure or any' : 'no, always, unless-stopped or on-failure[:N]';
    notices.refuse('invalid-value', ['services', name, ...keys], `must be ${expected}`);
  }
  return { condition, retries: Number(limit) || undefined, keys };
}

/** Returns the services whose completion another service waits for. */
export function awaitedServices(project: Project): Set<string> {
  const dependencies = Object.values(project.services).flatMap((service) => Object.entries(service.depends_on ?? {}));
  return new Set(
    dependencies.flatMap(([name, { condition }]) => (condition === 'service_completed_successfully' ? name : [])),
  );
}

/** Swarm files use `on-failure` for servers, which need rollouts and scaling that a Job lacks. */
const looksLikeServer = (service: Service): boolean =>
  Boolean(service.ports?.length || service['x-troupe'] || service.deploy?.update_config) || replicasOf(service) > 1;

export function runModeOf(name: string, service: Service, isAwaited: boolean, notices: Notices): RunMode {
  const path = ['services', name];
  const { mode = 'replicated' } = service.deploy ?? {};
  if (!['replicated', 'global', 'replicated-job'].includes(mode))
    notices.refuse('deploy-mode', [...path, 'deploy', 'mode'], mode);
  if (isGlobal(service) && isAwaited) notices.refuse('never-completes', [...path, 'deploy', 'mode'], name);

  const { condition, retries, keys } = restartOf(name, service, notices);
  const replicas = replicasOf(service);
  const mustComplete = isAwaited || mode === 'replicated-job';
  const exits = condition === 'never' || (condition === 'on-failure' && !looksLikeServer(service));
  if (!isGlobal(service) && replicas > 0 && (mustComplete || exits)) {
    const isRetried = condition === 'on-failure' || condition === 'always';
    return { kind: 'Job', replicas, mustComplete, retries: isRetried ? retries : 0 };
  }
  const kind = isGlobal(service) ? 'DaemonSet' : 'Deployment';
  if (replicas > 0 && (condition === 'never' || condition === 'on-failure' || retries !== undefined))
    notices.warn('always-restarted', [...path, ...keys], kind);
  return { kind, replicas: isGlobal(service) ? 1 : replicas, mustComplete: false };
}
