/** What the seeds of the host suite must cover: each fault in each phase of the protocol in which it can occur. */
const phases = ['renew', 'look', 'claim', 'claimed', 'sent', 'committed', 'catch-up', 'release'];
const struck = phases.flatMap((phase) => ['crash', 'freeze'].map((fault) => `${fault} × ${phase}`));
const lostCalls = phases
  .filter((phase) => phase !== 'committed')
  .flatMap((phase) => ['store answer lost', 'store late'].map((fault) => `${fault} × ${phase}`));
const others = [
  'tail lost',
  'other backup',
  'store past',
  'store restart',
  'link cut',
  'bus cut',
  'message lost',
  'message late',
  'message twice',
  'stall',
  'backlog',
  'join',
  'reshard',
  'clock jump',
];

const told = ['message lost', 'message late', 'message twice'].map((fault) => `${fault} × told`);

export const hostFaultsExpected: readonly string[] = [
  ...told,
  ...struck,
  ...lostCalls,
  ...others.map((fault) => `${fault} × idle`),
  'leave × release',
];
export const hostFaultTimesMin = 40;
export const hostPromise =
  'lose nothing acknowledged, apply no write twice, skip no event, and serve each shard on its first-ranked host';
