/** The way of a request to a workload's pods: Ingress, Service, workload, revision, pod. */
import type { ReactElement, ReactNode } from 'react';
import { podsOfRevision } from '../../../health/revision-health.js';
import { workloadStatus } from '../../../health/object-status.js';
import { controllerOf, type KubeObject, type Service } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { hasRollouts } from '../../../health/workload-health.js';
import { replicaCountsOf } from '../../../health/replica-counts.js';
import type { Live } from '../../data/live.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { useWindow } from '../../data/use-window.js';
import { ObjectLink } from '../../shell/details.js';
import { Age } from '../../ui/age.js';
import { Badge } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { httpRouteRows, ingressRows } from '../network/routes.js';
import { useRevisions } from '../rollouts/use-revisions.js';
import { imagesOf, podSelectorOf, podTemplateOf, shortImage } from '../rollouts/workload.js';
import { faultNote, statusOfProblem, toneOf } from './application.js';
import { PodGroup } from './pod-group.js';
import { bindMountsOf, HTTP_ROUTES, mountsOf, type Relation, routesTo, servicesOf } from './relations.js';
import { WorkloadCard } from './workload-card.js';

interface WorkloadTreeProps {
  readonly workload: KubeObject;
  readonly problems: readonly Problem[];
  /** The namespace's Jobs. */
  readonly jobs: readonly KubeObject[];
}

const GROUPS_MAX = 4;
const DETAILS_MAX = 3;
const RELATIONS_MAX = 8;

export function WorkloadTree({ workload, problems, jobs }: WorkloadTreeProps): ReactElement {
  const {
    kind,
    metadata: { namespace = '', name },
  } = workload;
  const [allServices, allIngresses] = [
    useList<Service>(resources.services, { namespace }),
    useList(resources.ingresses, { namespace }),
  ];
  const services = servicesOf(workload, allServices.data?.items ?? []);
  // Listing HTTPRoutes installs the Gateway API on a cluster that has never used it. Counting them does not.
  const hasRoutes = useWindow({ resource: HTTP_ROUTES, namespaces: [namespace], limit: 0 }).data?.total;
  const routes = useList(hasRoutes ? HTTP_ROUTES : undefined, { namespace }).data?.items ?? [];
  const ingresses = routesTo(services, [
    ...(allIngresses.data?.items.flatMap(ingressRows) ?? []),
    ...routes.flatMap(httpRouteRows),
  ]);
  const { ready, wanted } = replicaCountsOf(workload);
  const detail = hasRollouts(kind)
    ? `${ready} of ${wanted} pods ready${faultNote([workload], problems)}`
    : (workload['spec'].schedule ?? workloadStatus(workload).status);
  const mounts = mountsOf(workload);
  const binds = bindMountsOf(workload);
  const omitted = Math.max(0, mounts.length - RELATIONS_MAX) + Math.max(0, binds.length - RELATIONS_MAX);
  return (
    <WorkloadCard workload={workload} problems={problems}>
      <ol className="tree" aria-label={`From Ingress to the pods of ${name}`}>
        <Stage kind="Ingress" namespace={namespace} relations={ingresses} list={allIngresses} problems={problems} />
        <Stage kind="Service" namespace={namespace} relations={services} list={allServices} problems={problems} />
        <li className="tree-stage" data-linked>
          <TreeNode namespace={namespace} relation={{ kind, name, details: [detail] }}>
            {mounts.length + binds.length > 0 && (
              <ul className="tree-mounts small">
                {mounts.slice(0, RELATIONS_MAX).map((mount) => (
                  <li key={`${mount.kind}/${mount.name}`} className="truncate">
                    <span className="muted">{mount.kind.replace('PersistentVolume', '')}</span>{' '}
                    <ObjectLink to={{ resource: mount.kind, namespace, name: mount.name }} />
                  </li>
                ))}
                {binds.slice(0, RELATIONS_MAX).map((text) => (
                  <li key={text} className="wrap">
                    <span className="muted">Bind mount</span> <Text>{text}</Text>
                  </li>
                ))}
                {omitted > 0 && <li className="muted">and {omitted} more</li>}
              </ul>
            )}
          </TreeNode>
        </li>
        <li className="tree-stage tree-branches">
          {kind === 'CronJob' ? <JobGroups cronJob={workload} jobs={jobs} /> : <RevisionGroups workload={workload} />}
        </li>
      </ol>
    </WorkloadCard>
  );
}

const Placeholder = (): ReactElement => <div className="tree-node tree-absent" aria-busy="true" />;

function Stage({
  kind,
  namespace,
  relations,
  list,
  problems,
}: {
  kind: string;
  namespace: string;
  relations: readonly Relation[];
  list: Live<{ isTruncated: boolean }>;
  problems: readonly Problem[];
}): ReactElement {
  const unknown =
    list.error?.code === 403 ? 'no permission' : list.error || list.data?.isTruncated ? 'unknown' : undefined;
  return (
    <li className="tree-stage" data-linked={relations.length > 0 || undefined}>
      {relations.slice(0, RELATIONS_MAX).map((relation) => (
        <TreeNode key={`${relation.kind}/${relation.name}`} namespace={namespace} relation={relation}>
          <ProblemMark relation={relation} problems={problems} />
        </TreeNode>
      ))}
      {relations.length > RELATIONS_MAX && (
        <span className="muted small">and {relations.length - RELATIONS_MAX} more</span>
      )}
      {relations.length === 0 && list.isLoading && <Placeholder />}
      {relations.length === 0 && !list.isLoading && (
        <div className="tree-node tree-absent muted small">{unknown ? `${kind}: ${unknown}` : `No ${kind}`}</div>
      )}
    </li>
  );
}

/** Marks the step at which requests fail. */
function ProblemMark({ relation, problems }: { relation: Relation; problems: readonly Problem[] }): ReactNode {
  const problem = problems.find(({ owner }) => owner.kind === relation.kind && owner.name === relation.name);
  if (!problem) return undefined;
  const { status, health } = statusOfProblem(problem);
  return <Badge tone={toneOf(health)}>{status}</Badge>;
}

function TreeNode({
  namespace,
  relation: { kind, name, details },
  children,
}: {
  namespace: string;
  relation: Relation;
  children?: ReactNode;
}): ReactElement {
  return (
    <div className="tree-node">
      <div className="tree-kind">{kind}</div>
      <ObjectLink className="tree-name wrap" to={{ resource: kind, namespace, name }} />
      {details.slice(0, DETAILS_MAX).map((text, at) => (
        <div key={at} className="muted small wrap">
          <Text>{text}</Text>
        </div>
      ))}
      {details.length > DETAILS_MAX && <div className="muted small">and {details.length - DETAILS_MAX} more</div>}
      {children}
    </div>
  );
}

/** A Deployment has one group for each ReplicaSet that has pods. */
function RevisionGroups({ workload }: { workload: KubeObject }): ReactElement {
  const { namespace = '' } = workload.metadata;
  const { data: revisions = [], isLoading } = useRevisions(workload.kind === 'Deployment' ? workload : undefined);
  const images = (template = podTemplateOf(workload)) => (
    <code className="muted truncate">
      <Text>{imagesOf(template).map(shortImage).join(', ')}</Text>
    </code>
  );
  if (revisions.length === 0)
    return isLoading ? (
      <Placeholder />
    ) : (
      <PodGroup namespace={namespace} labelSelector={podSelectorOf(workload)}>
        <span className="tree-name">Pods</span>
        {images()}
      </PodGroup>
    );
  const active = revisions.filter((revision, at) => {
    const pods = podsOfRevision(revision);
    return at === 0 || pods?.existing || pods?.wanted;
  });
  return (
    <>
      {active.slice(0, GROUPS_MAX).map(({ number, source, template }, at) => (
        <PodGroup key={source.metadata.uid} namespace={namespace} labelSelector={podSelectorOf(source as KubeObject)}>
          <ObjectLink
            className="tree-name"
            to={{ resource: 'replicasets.apps', namespace, name: source.metadata.name }}
          >
            Revision {number}
          </ObjectLink>
          {images(template)}
          {active.length > 1 && <Badge tone={at === 0 ? 'progress' : 'neutral'}>{at === 0 ? 'New' : 'Old'}</Badge>}
        </PodGroup>
      ))}
    </>
  );
}

function JobGroups({ cronJob, jobs }: { cronJob: KubeObject; jobs: readonly KubeObject[] }): ReactElement {
  const { namespace = '', uid } = cronJob.metadata;
  const own = jobs
    .filter((job) => controllerOf(job)?.uid === uid)
    .sort((a, b) => (a.metadata.creationTimestamp! < b.metadata.creationTimestamp! ? 1 : -1));
  if (own.length === 0) return <div className="tree-node tree-absent muted small">No Jobs</div>;
  return (
    <>
      {own.slice(0, GROUPS_MAX).map((job) => (
        <PodGroup key={job.metadata.uid} namespace={namespace} labelSelector={podSelectorOf(job)}>
          <ObjectLink
            className="tree-name truncate"
            to={{ resource: 'jobs.batch', namespace, name: job.metadata.name }}
          />
          <span className="muted small">
            {workloadStatus(job).status}, <Age time={job.metadata.creationTimestamp} ago />
          </span>
        </PodGroup>
      ))}
    </>
  );
}
