/** PodTolerationRestriction: adds a namespace's default tolerations to its pods, and enforces its whitelist. */
import type { TolerationRules } from '../../configuration/toleration-rules.js';
import { StatusError } from '../../../schemas/errors.js';
import { parseFast } from '../../../schemas/encoding/parse-json.js';
import { qosClassOf } from '../../../schemas/kinds/pod/pod-qos.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject, Pod, Toleration } from '../../../schemas/meta/object.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import { type ObjectLookup, andThen } from '../../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { isPodWrite, specOf, withSpec } from './pods.js';
import { areAllCovered, mergeTolerations } from './toleration-sets.js';

const PREFIX = 'scheduler.alpha.kubernetes.io/';

const MEMORY_PRESSURE: Toleration = {
  key: 'node.kubernetes.io/memory-pressure',
  operator: 'Exists',
  effect: 'NoSchedule',
};

/** A 500 without a reason, used for both malformed annotations and whitelist conflicts. */
const configError = (reason: string) => new StatusError(500, '', reason);

/** Parses a namespace's annotation. Returns undefined if it is absent, and throws StatusError if it is not a list. */
function annotatedTolerations(namespace: KubeObject | undefined, name: string): readonly Toleration[] | undefined {
  const text = namespace?.metadata.annotations?.[`${PREFIX}${name}`];
  if (text === undefined) return undefined;
  const value = text === '' ? [] : parseFast(Buffer.from(text));
  if (Array.isArray(value) && value.every(isJsonObject)) return value as Toleration[];
  throw configError(`the namespace annotation ${PREFIX}${name} is not a list of tolerations`);
}

export function podTolerationRestriction(known: ObjectLookup, rules: TolerationRules): AdmissionPlugin {
  const namespaceOf = (object: KubeObject | undefined) =>
    andThen(known.find('namespaces', object?.metadata.namespace ?? ''), (entry) => entry?.object);

  function check(object: KubeObject | undefined, namespace: KubeObject | undefined): void {
    const own = annotatedTolerations(namespace, 'tolerationsWhitelist');
    const allowed = own ?? rules.whitelist;
    if (allowed.length === 0 || areAllCovered(specOf(object).tolerations ?? [], allowed)) return;
    const scope = own ? 'namespace' : 'cluster';
    throw configError(
      `pod tolerations (possibly merged with namespace default tolerations) conflict with its ${scope} whitelist`,
    );
  }

  return {
    name: 'PodTolerationRestriction',
    handles: isPodWrite,
    change: (request) =>
      andThen(namespaceOf(request.object), (namespace) => {
        const { object, operation } = request;
        const more =
          operation === 'CREATE' ? (annotatedTolerations(namespace, 'defaultTolerations') ?? rules.default) : [];
        const isCounted = object !== undefined && qosClassOf(object as Pod) !== 'BestEffort';
        const all = [...more, ...(isCounted ? [MEMORY_PRESSURE] : [])];
        const before = specOf(object).tolerations ?? [];
        const merged = mergeTolerations(before, all);
        const changed =
          all.length > 0 && !deepEqual(before, merged) ? withSpec(request, { tolerations: merged }) : object;
        check(changed, namespace);
        return changed;
      }),
    check: ({ object }) => andThen(namespaceOf(object), (namespace) => check(object, namespace)),
  };
}
