/** GET /troupe/v1/problems. A problem is shown if the user may list the object that has it. */
import { ProblemFinder } from '../finder/problem-finder.js';
import type { FoundProblem } from '../finder/group-findings.js';
import type { ProblemQuery } from '../finder/problem-scope.js';
import { BadRequestError, NotFoundError } from '../../../schemas/errors.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { Problem, ProblemList } from '../../../schemas/problems/problem.js';
import type { ApiResponse } from '../../../gateway/api-request.js';
import { readLastLines } from '../../../gateway/node-queries/last-lines.js';
import { authorizePods } from '../../../gateway/node-queries/pod-scope.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';
import { jsonResponse } from '../../../gateway/respond.js';

const PROBLEMS_MAX = 1_000;
/** Each log is a query to a node. */
const LOGS_MAX = 50;
const LOG_LINES = 5;
const LOG_LINES_MAX = 100;
const LINE_LENGTH_MAX = 1_000;

/** A finder remembers which objects it has evaluated. */
const finders = new WeakMap<GatewayDependencies, ProblemFinder>();

export async function listProblems(call: QueryCall): Promise<ApiResponse> {
  const { deps, query, attributes } = call;
  const { user, namespace } = attributes;
  await authorizePods(call);
  const logLines = query.integer('logLines') ?? LOG_LINES;
  if (logLines < 0 || logLines > LOG_LINES_MAX)
    throw new BadRequestError(`logLines must be between 0 and ${LOG_LINES_MAX}`);
  if (namespace !== undefined) await checkNamespace(deps, namespace);
  const mayList: ProblemQuery['mayList'] = async ({ group, version, plural: resource }, within) => {
    const question = { ...attributes, user, group, version, resource, namespace: within };
    return (await deps.authorizer.authorize(question)).allowed;
  };
  const finder = finders.get(deps) ?? createFinder(deps);
  finders.set(deps, finder);
  const { problems: all, forbidden } = await finder.find({ namespace, mayList }).catch(async (error: unknown) => {
    const problems = await finder.findStoreOutages({ namespace, mayList });
    if (problems.length === 0) throw error;
    return { problems, forbidden: [] };
  });
  const shown = all.slice(0, PROBLEMS_MAX);
  const logged = new Set(shown.filter(({ log }) => log && logLines > 0).slice(0, LOGS_MAX));
  const problems = await Promise.all(
    shown.map(async (found) => (logged.has(found) ? withLog(call, found, logLines) : found.problem)),
  );
  const time = formatTime(deps.clock.now());
  return jsonResponse(200, { time, problems, omitted: all.length - shown.length, forbidden } satisfies ProblemList);
}

function createFinder(deps: GatewayDependencies): ProblemFinder {
  const { catalog, nodeStreams, readSecuritySettings } = deps;
  return new ProblemFinder({ ...deps, kinds: catalog, bus: nodeStreams, readApiCertificates: readSecuritySettings });
}

/** Otherwise a mistyped name would be reported as free of problems. */
async function checkNamespace({ caches }: GatewayDependencies, name: string): Promise<void> {
  const namespaces = await caches.of('namespaces');
  await namespaces.fresh();
  if (!namespaces.get(name)) throw new NotFoundError({ group: '', resource: 'namespaces', name });
}

async function withLog(call: QueryCall, { problem, log }: FoundProblem, count: number): Promise<Problem> {
  const lines = log && (await readLastLines(call, { ...log, namespace: problem.owner.namespace ?? '' }, count));
  return lines ? { ...problem, log: { ...log, lines: lines.map((line) => line.slice(0, LINE_LENGTH_MAX)) } } : problem;
}
