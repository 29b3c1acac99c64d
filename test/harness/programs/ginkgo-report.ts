/** Reads the JSON report of a Ginkgo suite. */
import { readFileSync } from 'node:fs';

export interface Spec {
  readonly text: string;
  readonly state: 'passed' | 'failed' | 'skipped';
  readonly message: string;
}

export interface SuiteResult {
  readonly specs: readonly Spec[];
  /** Whether the suite, and any command around it, exited with 0. */
  readonly hasSucceeded: boolean;
}

interface SpecReport {
  readonly ContainerHierarchyTexts: readonly string[] | null;
  readonly LeafNodeType: string;
  readonly LeafNodeText: string;
  readonly State: string;
  readonly Failure?: { readonly Message: string };
}

export function readSpecs(report: string): Spec[] {
  const [{ SpecReports }] = JSON.parse(readFileSync(report, 'utf8')) as [{ SpecReports: readonly SpecReport[] }];
  // The report also lists the steps before and after the suite.
  const specs = SpecReports.filter(({ LeafNodeType, State }) => LeafNodeType === 'It' || State !== 'passed');
  return specs.map(toSpec);
}

function toSpec({ ContainerHierarchyTexts, LeafNodeType, LeafNodeText, State, Failure }: SpecReport): Spec {
  return {
    text: [...(ContainerHierarchyTexts ?? []), LeafNodeText || LeafNodeType].join(' '),
    state: State === 'passed' ? 'passed' : State === 'skipped' || State === 'pending' ? 'skipped' : 'failed',
    message: Failure?.Message ?? '',
  };
}
