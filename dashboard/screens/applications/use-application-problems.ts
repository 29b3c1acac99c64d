/** The problems of a namespace, with the workloads that each problem of a Service or a route keeps requests from. */
import { useMemo } from 'react';
import type { KubeObject, Service } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { httpRouteRows, ingressRows } from '../network/routes.js';
import { useProblems } from '../overview/use-problems.js';
import { type ApplicationProblem, attributeProblems, HTTP_ROUTES, TRAFFIC_KINDS } from './relations.js';

const NONE: readonly Problem[] = [];

/** `namespaces` is empty for all. Services and routes are listed only where they have problems. */
export function useApplicationProblems(
  namespaces: readonly string[],
  workloads: readonly KubeObject[] | undefined,
  options: { readonly withLogs: boolean },
): readonly ApplicationProblem[] {
  const problems = useProblems(namespaces, options).data?.problems ?? NONE;
  const owners = problems.map(({ owner }) => owner).filter(({ kind }) => TRAFFIC_KINDS.includes(kind));
  const within = { namespaces: [...new Set(owners.flatMap(({ namespace }) => namespace ?? []))] };
  const has = (wanted: string): boolean => owners.some(({ kind }) => kind === wanted);
  const services = useList<Service>(owners.length > 0 ? resources.services : undefined, within).data?.items;
  const ingresses = useList(has('Ingress') ? resources.ingresses : undefined, within).data?.items;
  const httpRoutes = useList(has('HTTPRoute') ? HTTP_ROUTES : undefined, within).data?.items;
  return useMemo(() => {
    const routes = [...(ingresses ?? []).flatMap(ingressRows), ...(httpRoutes ?? []).flatMap(httpRouteRows)];
    return attributeProblems(problems, { workloads: workloads ?? [], services: services ?? [], routes });
  }, [problems, workloads, services, ingresses, httpRoutes]);
}
