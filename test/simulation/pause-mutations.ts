/** Mutations of the rules by which an offline node pauses its pods. */
const mutate = (name: string, module: string, find: string, replace: string) => ({
  name: `pause: ${name}`,
  module: `node-agent/${module}.js`,
  test: 'unit/node-agent/housekeeping/paused-pods',
  find,
  replace,
});

export const pauseMutations = [
  mutate('an offline pod fails', 'housekeeping/fail-or-pause', 'if (isReplaceable)', 'if (true)'),
  mutate('the status is not saved', 'housekeeping/fail-or-pause', 'await agent.saveStatus(worker);', ''),
  mutate('an unnoticed outage counts as online', 'node/node-agent', 'link.isAnswering(budgetMs)', 'true'),
  mutate('a pod that frees nothing is stopped', 'housekeeping/evictor', "benefit !== 'none'", 'true'),
  mutate('a pod resumes during the shortage', 'housekeeping/paused-pods', 'pause.sinceMs = nowMs;', ';'),
  mutate('the delay does not grow', 'housekeeping/paused-pods', 'backOffMs(1,', 'backOffMs(0,'),
  mutate('a stopping pod is ready', 'pod/container-status', '!seen.isPaused', 'true'),
  mutate('an interrupted container has succeeded', 'pod/pod-observation', 'kill?.isPause', 'false'),
];
