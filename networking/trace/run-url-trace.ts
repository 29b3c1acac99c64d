/** Reads what the trace of a URL needs, and has the node connect to the pods. It sends no request to them. */
import { assessIngress } from '../../health/route-health.js';
import { ingressSpecOf } from '../../schemas/domains/host-claims.js';
import { keyOfObject, type KubeObject, type Pod } from '../../schemas/meta/object.js';
import type { IngressProxyStatus } from '../proxy/ingress-proxy-status.js';
import { type ApiReader, FORBIDDEN, ignoreCodes, type ReadQuery } from './api-reader.js';
import { readServiceFacts } from './read-trace-facts.js';
import type { PoolFacts, UrlStep } from './trace-backends.js';
import { isSelected } from './trace-facts.js';
import { readFaults } from './trace-faults.js';
import { poolsOfUrl, traceUrl, type UrlTrace } from './trace-url.js';
import {
  classNameOf,
  explainUnservedIngress,
  hasAddress,
  ingressEvidenceOf,
  ownClassesOf,
  UNSERVED_REASONS,
} from './unserved-ingress.js';

export interface UrlQuestion {
  readonly url: URL;
  readonly method: string;
  readonly nowMs: number;
}

const NETWORKING = '/apis/networking.k8s.io/v1';

/**
 * `status` is undefined if no node runs the proxy. The result is then undefined too, unless an Ingress of another class
 * has the host. Throws the reader's errors.
 */
export async function runUrlTrace(
  reader: ApiReader,
  status: IngressProxyStatus | undefined,
  { url, method, nowMs }: UrlQuestion,
): Promise<UrlTrace | undefined> {
  const pools = status ? poolsOfUrl(status, url, method) : [];
  if (status && pools.length > 0) {
    const path = `/api/v1/nodes/${encodeURIComponent(status.node)}/edge`;
    const probed = await reader.get<IngressProxyStatus>(path, { probe: pools.join(',') });
    const facts = await Promise.all(
      pools.map(async (id) => [id, await readPoolFacts(reader, probed, id, nowMs)] as const),
    );
    return traceUrl(probed, url, method, new Map(facts));
  }
  const trace = status && traceUrl(status, url, method);
  if (trace && trace.serving !== 'none') return trace;
  const step = await explainOtherClass(reader, url.hostname);
  if (!step) return trace;
  return { steps: [step], outcome: trace?.outcome ?? 'It fails: connection refused.', serving: 'none' };
}

async function readPoolFacts(
  reader: ApiReader,
  { pools, tried }: IngressProxyStatus,
  id: string,
  nowMs: number,
): Promise<PoolFacts> {
  const [namespace, name] = pools[id]?.source.split(/[/:]/) ?? [];
  if (!namespace || !name) return {};
  const service = await ignoreCodes(reader, [FORBIDDEN], readServiceFacts(reader, { namespace, name }, nowMs));
  const selected = service?.pods.filter(({ metadata }) => isSelected(service.service, metadata.labels)) ?? [];
  return { tried: tried?.[id], service, faults: await readFaults(reader, selected, nowMs) };
}

const listIfAllowed = async <T>(reader: ApiReader, path: string, query?: ReadQuery) =>
  (await ignoreCodes(reader, [FORBIDDEN], reader.get<{ readonly items: readonly T[] }>(path, query)))?.items;

function namesHost(ingress: KubeObject, hostname: string): boolean {
  const wildcard = hostname.replace(/^[^.]+/, '*');
  return (ingressSpecOf(ingress).rules ?? []).some(({ host }) => host === hostname || host === wildcard);
}

/** Returns undefined unless only Ingresses that the ingress proxy does not serve name the host. */
async function explainOtherClass(reader: ApiReader, hostname: string): Promise<UrlStep | undefined> {
  const [ingresses = [], classes] = await Promise.all([
    listIfAllowed<KubeObject>(reader, `${NETWORKING}/ingresses`),
    listIfAllowed<KubeObject>(reader, `${NETWORKING}/ingressclasses`),
  ]);
  const naming = ingresses.filter((one) => namesHost(one, hostname));
  const [ingress] = naming;
  if (!ingress || !classes || naming.some((one) => ownClassesOf(classes).has(classNameOf(one)))) return undefined;
  const className = classNameOf(ingress);
  const pods = await listIfAllowed<Pod>(reader, '/api/v1/pods', { fieldSelector: 'status.phase=Running' });
  const { reason } = assessIngress(
    ingressEvidenceOf(ingress, {
      classes,
      hasServedSibling: ingresses.some((other) => classNameOf(other) === className && hasAddress(other)),
      podLabels: pods?.map(({ metadata }) => metadata.labels ?? {}),
    }),
  );
  const unserved = UNSERVED_REASONS.find((known) => known === reason);
  const { says, remedy } = unserved
    ? explainUnservedIngress(unserved, className)
    : { says: 'another controller is responsible for it', remedy: "send the request to that controller's address" };
  return { about: 'class', says: `Ingress ${keyOfObject(ingress)} has this host, but ${says}`, remedy };
}
