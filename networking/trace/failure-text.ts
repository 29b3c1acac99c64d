/** The causes and fixes of failed connections and requests, in the words that traces and problems share. Pure. */
import type { FailingRoute, Symptom } from '../proxy/failing-routes.js';

export interface Explanation {
  readonly says: string;
  readonly remedy: string;
}

export const REFUSED: Explanation = {
  says: 'nothing listens on that port',
  remedy:
    'targetPort must be the port that the container listens on, and it must listen on all addresses, not only 127.0.0.1',
};

export const SILENT: Explanation = {
  says: 'no response',
  remedy: 'the container may be hanging, or a firewall on the node may be dropping the traffic',
};

const OF_PODS: Readonly<Record<Exclude<Symptom, 'proxy'>, Explanation>> = {
  refused: { says: "nothing listens on the pods' target port", remedy: REFUSED.remedy },
  unreachable: {
    says: 'the pods do not respond to connections',
    remedy: `a NetworkPolicy may be blocking the ingress proxy, ${SILENT.remedy}`,
  },
  handshake: {
    says: 'the pods refuse the connection, or the TLS handshake with them fails',
    remedy: 'targetPort must be the port on which the container serves HTTPS, with a certificate that the route trusts',
  },
  timeout: {
    says: 'the pods do not respond in time',
    remedy: "the container may be hanging or overloaded, or the route's timeout may be too short",
  },
  broken: {
    says: 'the pods close the connection without a valid response',
    remedy: "the container may be crashing, or may expect another protocol than the route's, such as HTTPS or gRPC",
  },
  application: { says: 'the application itself sends this status', remedy: "look for the error in the pods' logs" },
};

export function explainFailingRoute({ symptom, backend }: FailingRoute): Explanation {
  if (symptom !== 'proxy') return { ...OF_PODS[symptom], says: `at Service ${backend}, ${OF_PODS[symptom].says}` };
  return {
    says: `the ingress proxy answers them itself (${backend})`,
    remedy:
      backend === 'auth-failed'
        ? 'check that the authentication server runs, and returns 2xx, 401 or 403'
        : "the route's events or status name what cannot be served",
  };
}
