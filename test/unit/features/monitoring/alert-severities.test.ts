import test from 'ava';
import { alertRules } from '../../../../features/monitoring/host/alert-rules.js';
import { problemReasons } from '../../../../schemas/problems/problem.js';

const sorted = (severities: readonly string[]): string[] => [...new Set(severities)].sort();

test("an alert that both Prometheus' rules and the problems raise has the same severities in both", (t) => {
  const rules = alertRules().groups.flatMap((group) => group.rules);
  const problems = Map.groupBy(Object.values(problemReasons), ([alert]) => alert as string);
  const shared = [...Map.groupBy(rules, ({ alert }) => alert)].filter(([alert]) => problems.has(alert));
  t.true(shared.length >= 20);
  for (const [alert, own] of shared) {
    const ofProblems = problems.get(alert)!.map(([, severity]) => severity);
    t.deepEqual(sorted(own.map(({ labels }) => labels.severity)), sorted(ofProblems), alert);
  }
});
