/** Parses and validates the container options annotation, for the API server, Pod Security and the node agent. */
import type { Container, PodSpec } from '../meta/object.js';
import type { ContainerOptions } from './container-options.js';
import { tryParseJson } from '../meta/try-parse-json.js';

/** The resources that Docker can limit. */
const ULIMITS = `core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending
  stack`.split(/\s+/);
const SIGNALS =
  `ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM
  TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ RTMIN RTMAX`.split(/\s+/);
const REAL_TIME_SIGNAL = /^RT(MIN\+([1-9]|1[0-5])|MAX-([1-9]|1[0-4]))$/;
const SIGNAL_NUMBER_MAX = 64;
const USER = /^\w[\w.@$-]{0,63}(:\w[\w.@$-]{0,63})?$/;
const TIMINGS = ['periodSeconds', 'timeoutSeconds', 'failureThreshold'];
/** A day, which is also far below what a timer can hold. */
const TIMING_MAX = 86_400;
const UNLIMITED = -1;

type Fields = Readonly<Record<string, unknown>>;
/** Returns what is wrong with the value of an option, or undefined. */
type Rule = (value: unknown, container: Container, spec: PodSpec) => string | undefined;

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isInteger = (value: unknown, min: number, max = Number.MAX_SAFE_INTEGER): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max;

/** Returns why a text cannot be a stop signal, or undefined if it can. */
function stopSignalError(signal: string): string | undefined {
  const name = signal.toUpperCase().replace(/^SIG/, '');
  const isNumber = /^[1-9]\d?$/.test(signal) && Number(signal) <= SIGNAL_NUMBER_MAX;
  return isNumber || SIGNALS.includes(name) || REAL_TIME_SIGNAL.test(name)
    ? undefined
    : 'must be the name or number of a signal, such as "SIGINT"';
}

/** Returns why a resource cannot have this limit, or undefined if it can. */
function ulimitError(name: string, limit: unknown): string | undefined {
  if (!ULIMITS.includes(name)) return `has the unknown resource ${JSON.stringify(name)}; use ${ULIMITS.join(', ')}`;
  const { soft, hard, ...others } = isObject(limit) ? limit : ({} as Fields);
  if (!isInteger(soft, UNLIMITED) || !isInteger(hard, UNLIMITED) || Object.keys(others).length > 0)
    return `must give ${name} exactly the integers "soft" and "hard", with -1 for unlimited`;
  const isOrdered = hard === UNLIMITED || (soft !== UNLIMITED && soft <= hard);
  return isOrdered ? undefined : `must not give ${name} a soft limit above its hard limit`;
}

function fillError(name: unknown, container: Container, spec: PodSpec): string | undefined {
  const volume = spec.volumes?.find((candidate) => candidate.name === name);
  const named = `names the volume ${JSON.stringify(name)}`;
  if (!volume || !container.volumeMounts?.some((mount) => mount.name === name))
    return `${named}, which the container does not mount`;
  if (volume.persistentVolumeClaim?.readOnly) return `${named}, whose claim is read-only`;
  const isFillable = volume.persistentVolumeClaim ?? volume.ephemeral ?? volume.emptyDir;
  return isFillable ? undefined : `${named}, which is neither a claim nor an emptyDir`;
}

const RULES: Readonly<Record<keyof ContainerOptions, Rule>> = {
  init(value, _container, { shareProcessNamespace, hostPID }) {
    if (typeof value !== 'boolean') return 'must be true or false';
    return value && (shareProcessNamespace || hostPID)
      ? 'cannot be used with shareProcessNamespace or hostPID, where another process is PID 1'
      : undefined;
  },
  ulimits: (value) =>
    isObject(value)
      ? Object.entries(value)
          .map(([name, limit]) => ulimitError(name, limit))
          .find(Boolean)
      : 'must be an object',
  stopSignal: (value) => stopSignalError(typeof value === 'string' ? value : ''),
  user(value, container, spec) {
    if (typeof value !== 'string' || !USER.test(value)) return 'must be "USER" or "USER:GROUP", by name or number';
    const contexts = [container.securityContext, spec.securityContext];
    return contexts.some((context) => (context?.runAsUser ?? context?.runAsGroup) !== undefined)
      ? 'cannot be used with runAsUser or runAsGroup'
      : undefined;
  },
  imageHealthcheck(value, container, spec) {
    const isTiming = ([key, number]: [string, unknown]) => TIMINGS.includes(key) && isInteger(number, 1, TIMING_MAX);
    if (!isObject(value) || !Object.entries(value).every(isTiming))
      return `must be an object with at most ${TIMINGS.join(', ')}, each from 1 to ${TIMING_MAX}`;
    if (container.readinessProbe) return 'cannot be used with a readinessProbe';
    return spec.initContainers?.includes(container) && container.restartPolicy !== 'Always'
      ? 'cannot be used for an init container without restartPolicy Always'
      : undefined;
  },
  startIntervalSeconds: (value) =>
    isInteger(value, 1, TIMING_MAX) ? undefined : `must be an integer from 1 to ${TIMING_MAX}`,
  dockerDns(value, _container, { hostNetwork }) {
    if (typeof value !== 'boolean') return 'must be true or false';
    return value && hostNetwork ? 'cannot be used with hostNetwork' : undefined;
  },
  keepUndeclaredVolumes: (value) => (typeof value === 'boolean' ? undefined : 'must be true or false'),
  fillVolumes: (value, container, spec) =>
    Array.isArray(value)
      ? value.map((name) => fillError(name, container, spec)).find(Boolean)
      : 'must be a list of volume names',
};

function optionsError(name: string, options: unknown, spec: PodSpec): string | undefined {
  const container = [...(spec.initContainers ?? []), ...(spec.containers ?? [])].find((one) => one.name === name);
  const owner = `container ${JSON.stringify(name)}`;
  if (!container) return `${owner} not found`;
  if (!isObject(options)) return `the options of ${owner} must be an object`;
  for (const [key, value] of Object.entries(options)) {
    if (!Object.hasOwn(RULES, key))
      return `unknown option ${JSON.stringify(key)} of ${owner}; use ${Object.keys(RULES).join(', ')}`;
    const error = RULES[key as keyof ContainerOptions](value, container, spec);
    if (error !== undefined) return `${key} of ${owner} ${error}`;
  }
  return undefined;
}

/** Returns the options by container name, or the first thing that is wrong with the annotation. */
export function readContainerOptions(text: string, spec: PodSpec): ReadonlyMap<string, ContainerOptions> | string {
  const parsed = tryParseJson(text);
  if (!isObject(parsed)) return 'must be a JSON object that maps container names to options';
  const entries = Object.entries(parsed);
  for (const [name, options] of entries) {
    const error = optionsError(name, options, spec);
    if (error !== undefined) return error;
  }
  return new Map(entries as [string, ContainerOptions][]);
}
