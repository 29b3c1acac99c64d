/**
 * The Pod Security check for the ulimits of Troupe's container options. Kubernetes has no such check, because its pods
 * cannot set ulimits.
 */
import { CONTAINER_OPTIONS } from '../../schemas/stacks/container-options.js';
import { readContainerOptions } from '../../schemas/stacks/read-container-options.js';
import { type Check, type PodCheckFunction, sortedUnique } from './check.js';

/** Raising these grants what otherwise needs IPC_LOCK, SYS_NICE or SYS_RESOURCE, which `baseline` forbids. */
const UNSAFE = ['memlock', 'msgqueue', 'nice', 'rtprio', 'sigpending'];

const unsafeUlimits: PodCheckFunction = ({ annotations, spec }) => {
  const text = annotations[CONTAINER_OPTIONS];
  if (text === undefined) return undefined;
  const options = readContainerOptions(text, spec);
  if (typeof options === 'string') return { reason: 'invalid container options', detail: options };
  const names = [...options.values()].flatMap(({ ulimits = {} }) => Object.keys(ulimits));
  const unsafe = sortedUnique(names.filter((name) => UNSAFE.includes(name)));
  return unsafe.length > 0 ? { reason: 'forbidden ulimits', detail: unsafe.join(', ') } : undefined;
};

export const ulimitChecks: readonly Check[] = [{ id: 'ulimits', level: 'baseline', since: [[0, unsafeUlimits]] }];
