/** The maps, sections and Lua scripts that the filters of rules need besides the lines of their backends. */
import { isIP } from 'node:net';
import type { sources } from './lua/sources.mjs';

export type ScriptName = keyof typeof sources;

export class SharedSections {
  readonly maps = new Map<string, ReadonlyMap<string, string>>();
  /** By their first line. */
  readonly sections = new Map<string, readonly string[]>();
  readonly scripts = new Set<ScriptName>();

  /** Returns the condition that the client's address is in one of the CIDRs. */
  isSourceIn(name: string, ranges: readonly string[]): string {
    const valid = ranges.filter((range) => isIP(range.replace(/\/\d+$/, '')) !== 0);
    this.maps.set(`${name}.map`, new Map(valid.map((range) => [range, '1'])));
    return `{ src,map_ip(${name}.map) -m found }`;
  }

  get sectionLines(): string[] {
    return [...this.sections].flatMap(([head, lines]) => [head, ...lines.map((line) => `  ${line}`)]);
  }
}
