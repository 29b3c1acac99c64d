/** Reports all problems at once, so that the user need not fix them one run at a time. */
export function assertNoProblems(problems: readonly string[]): void {
  if (problems.length > 0)
    throw new Error(
      `preflight checks failed, and no changes were made:\n${problems.map((problem) => `  - ${problem}`).join('\n')}`,
    );
}
