/** What each section of the manual's chaos tutorial must do. */

export type Section = readonly [heading: string, code: number, output: RegExp];

export const WEAKNESS_PAGE = 'getting-started/find-a-weakness.md';

export const WEAKNESS_SECTIONS: readonly Section[] = [
  ['Deploy an application', 0, /successfully rolled out/],
  ['Find the weakness', 1, /shop\/deployment\/web +Losing node[^]*Fix: .*run 2 replicas, spread .*\(rehearsed\)/],
  ['Confirm it', 1, /isolate deployment\/web[^]*FAILED: .*0 of 1 pods are ready/],
  ['See what clients see', 1, /FAILED: .*failed for more than 10s/],
  ['Fix it', 0, /successfully rolled out/],
  ['Check the fix', 0, /^passed$[^]*^passed$/m],
  ['Clean up', 0, /deleted/],
];
