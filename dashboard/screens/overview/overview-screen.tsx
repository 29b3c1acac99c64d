/** The first screen: what is wrong and why, the cluster's figures, and what has changed. */
import type { ReactElement } from 'react';
import type { ProblemList as ProblemResponse } from '../../../schemas/problems/problem.js';
import type { Live } from '../../data/live.js';
import { resources } from '../../data/resource.js';
import { useHasMemberPods } from '../../data/use-user-namespaces.js';
import { useWindow } from '../../data/use-window.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Card } from '../../ui/card.js';
import { Icon } from '../../ui/icon.js';
import { Grid, Page } from '../../ui/page.js';
import { ErrorNotice, ErrorState, Loading } from '../../ui/states.js';
import { plural, Text } from '../../ui/text.js';
import { FirstSteps } from '../applications/first-steps.js';
import { Deployments, RecentChanges } from './activity.js';
import { Figures } from './figures.js';
import { ProblemList } from './problem-list.js';
import { useProblems } from './use-problems.js';
import './overview.css';

const NAMED_MAX = 3;

export function OverviewScreen(): ReactElement {
  const namespaces = useNamespaces();
  const problems = useProblems(namespaces, { withLogs: true });
  const pods = useWindow({ resource: resources.pods, namespaces, limit: 0 }).data;
  const deployments = useWindow({ resource: resources.deployments, namespaces, limit: 0 }).data;
  const hasMemberPods = useHasMemberPods(namespaces);
  const isEmpty = !hasMemberPods && [pods, deployments].every((window) => window?.counts && window.total === 0);
  const scope = pods?.scope.namespaces ?? namespaces;
  // The top bar names the selection. This names what the user's permissions leave of it.
  const named =
    scope.length > NAMED_MAX
      ? plural(scope.length, 'namespace')
      : `${scope.length === 1 ? 'Namespace' : 'Namespaces'} ${scope.join(', ')}`;
  return (
    <Page title="Overview" description={scope.length !== namespaces.length && <Text>{named}</Text>}>
      <Figures namespaces={namespaces} />
      {!(isEmpty && problems.data?.problems.length === 0) && <Problems live={problems} />}
      {isEmpty ? (
        <Card>
          <FirstSteps namespaces={scope} />
        </Card>
      ) : (
        <Grid min={420}>
          <Deployments namespaces={namespaces} problems={problems.data?.problems ?? []} />
          <RecentChanges namespaces={namespaces} />
        </Grid>
      )}
    </Page>
  );
}

function Problems({ live: { data, error } }: { live: Live<ProblemResponse> }): ReactElement {
  if (!data)
    return (
      <Card>
        {error ? (
          <ErrorState title="Could not check for problems" error={error} />
        ) : (
          <Loading label="Checking for problems" />
        )}
      </Card>
    );
  const { problems, omitted, forbidden } = data;
  const unchecked = forbidden.length > 0 && (
    <Text>{`Not checked, because you may not list them: ${forbidden.join(', ')}.`}</Text>
  );
  // A lost connection has its own banner.
  const stale = error && error.code !== 0 && <ErrorNotice title="The list of problems is out of date" error={error} />;
  if (problems.length + omitted === 0)
    return (
      stale || (
        <div className="card overview-healthy" data-tone="ok" role="status">
          <span className="state-icon">
            <Icon name="check" size={16} />
          </span>
          <div>
            <h2>No problems found</h2>
            <p className="muted small">
              {unchecked || 'Nodes, workloads, volumes and certificates are checked every few seconds.'}
            </p>
          </div>
        </div>
      )
    );
  return (
    <>
      {stale}
      <Card
        flush
        title={`${omitted > 0 ? 'At least ' : ''}${plural(problems.length, 'problem')}`}
        description={
          omitted > 0 ? 'Some problems are left out. Choose a single namespace to see its problems.' : unchecked
        }
      >
        <ProblemList problems={problems} />
      </Card>
    </>
  );
}
