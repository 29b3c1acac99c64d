/** Validation of probes and lifecycle hooks. */
import type { IContainer, IHTTPGetAction, ILifecycleHandler, IProbe, ISleepAction } from '../../api/core-v1.js';
import { forbidden, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { httpHeaderName } from '../../meta/names.js';
import type { Input, With } from '../input.js';
import { checkNotNegative, checkOneOf, checkPortNumberOrName, type Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

const SCHEMES: readonly string[] = ['HTTP', 'HTTPS'];

function checkHttpGet(errors: Errors, path: Path, action: Input<IHTTPGetAction>): void {
  if (!action.path) errors.push(required(path.child('path')));
  checkPortNumberOrName(errors, path, action.port);
  checkOneOf(errors, path, 'scheme', action.scheme, SCHEMES);
  for (const { name } of action.httpHeaders ?? []) {
    const messages = httpHeaderName(name ?? '');
    if (messages.length > 0) pushInvalid(errors, path.child('httpHeaders'), name ?? '', messages);
  }
}

function checkSleep(errors: Errors, path: Path, action: Input<ISleepAction>, gracePeriod: number | undefined): void {
  const seconds: number = action.seconds ?? 0;
  if (gracePeriod === undefined || (seconds >= 0 && seconds <= gracePeriod)) return;
  const reason = `must be non-negative and less than terminationGracePeriodSeconds (${gracePeriod})`;
  errors.push(invalid(path, seconds, reason));
}

/** The actions of a probe and of a lifecycle hook. */
type Handler = Pick<Input<IProbe & ILifecycleHandler>, 'exec' | 'httpGet' | 'tcpSocket' | 'grpc' | 'sleep'>;

/** Validates the action `name`, which the handler must have. */
function checkAction(
  errors: Errors,
  path: Path,
  name: keyof Handler,
  handler: Handler,
  gracePeriod: number | undefined,
): void {
  if (name === 'exec') {
    if (!handler.exec?.command?.length) errors.push(required(path.child('command')));
  } else if (name === 'httpGet') checkHttpGet(errors, path, handler.httpGet!);
  else if (name === 'sleep') checkSleep(errors, path, handler.sleep!, gracePeriod);
  else checkPortNumberOrName(errors, path, handler[name]?.port);
}

const PROBE_HANDLERS = ['exec', 'httpGet', 'tcpSocket', 'grpc'] as const;
const HOOK_HANDLERS = ['exec', 'httpGet', 'tcpSocket', 'sleep'] as const;

/** Fast path for the common case of an httpGet action only. */
const isOrdinaryHttp = (handler: Handler): handler is With<Handler, 'httpGet'> =>
  Boolean(handler.httpGet) && !handler.exec && !handler.tcpSocket && !handler.grpc && !handler.sleep;

function checkHandler(
  errors: Errors,
  path: Path,
  handler: Handler,
  names: readonly (keyof Handler)[],
  gracePeriod: number | undefined,
): void {
  if (isOrdinaryHttp(handler)) return checkHttpGet(errors, path.child('httpGet'), handler.httpGet);
  let handlers = 0;
  for (const name of names) {
    if (!handler[name]) continue;
    if (handlers++ > 0) errors.push(forbidden(path.child(name), 'may not specify more than 1 handler type'));
    else checkAction(errors, path.child(name), name, handler, gracePeriod);
  }
  if (handlers === 0) errors.push(required(path, 'must specify a handler type'));
}

function checkProbe(errors: Errors, path: Path, probe: Input<IProbe>, gracePeriod: number | undefined): void {
  checkHandler(errors, path, probe, PROBE_HANDLERS, gracePeriod);
  checkNotNegative(errors, path, 'initialDelaySeconds', probe.initialDelaySeconds);
  checkNotNegative(errors, path, 'timeoutSeconds', probe.timeoutSeconds);
  checkNotNegative(errors, path, 'periodSeconds', probe.periodSeconds);
  checkNotNegative(errors, path, 'successThreshold', probe.successThreshold);
  checkNotNegative(errors, path, 'failureThreshold', probe.failureThreshold);
  const grace = probe.terminationGracePeriodSeconds;
  if (grace !== undefined && grace <= 0) {
    errors.push(invalid(path.child('terminationGracePeriodSeconds'), grace, 'must be greater than 0'));
  }
}

function checkSuccessThreshold(errors: Errors, path: Path, probe: Input<IProbe>): void {
  if (probe.successThreshold !== 1) {
    errors.push(invalid(path.child('successThreshold'), probe.successThreshold, 'must be 1'));
  }
}

/** Validates the three probes of a regular container or sidecar. */
export function checkProbes(
  errors: Errors,
  container: Path,
  owner: Input<IContainer>,
  gracePeriod: number | undefined,
): void {
  const { livenessProbe, readinessProbe, startupProbe } = owner;
  if (livenessProbe) {
    const path = container.child('livenessProbe');
    checkProbe(errors, path, livenessProbe, gracePeriod);
    checkSuccessThreshold(errors, path, livenessProbe);
  }
  if (readinessProbe) {
    const path = container.child('readinessProbe');
    checkProbe(errors, path, readinessProbe, gracePeriod);
    const grace = readinessProbe.terminationGracePeriodSeconds;
    if (grace !== undefined) {
      errors.push(invalid(path.child('terminationGracePeriodSeconds'), grace, 'must not be set for readinessProbes'));
    }
  }
  if (startupProbe) {
    const path = container.child('startupProbe');
    checkProbe(errors, path, startupProbe, gracePeriod);
    checkSuccessThreshold(errors, path, startupProbe);
  }
}

export function checkLifecycle(
  errors: Errors,
  container: Path,
  owner: Input<IContainer>,
  gracePeriod: number | undefined,
): void {
  const { postStart, preStop } = owner.lifecycle ?? {};
  const path = container.child('lifecycle');
  if (postStart) checkHandler(errors, path.child('postStart'), postStart, HOOK_HANDLERS, gracePeriod);
  if (preStop) checkHandler(errors, path.child('preStop'), preStop, HOOK_HANDLERS, gracePeriod);
}
