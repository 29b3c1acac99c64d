/** Validates anyOf, oneOf, allOf and not. If no alternative matches, the errors of the closest one are reported. */
import { quoted } from '../go/quote.js';
import type { Report } from './report.js';
import type { SchemaNode } from './schema-node.js';

export interface Junctions {
  readonly anyOf: readonly SchemaNode[];
  readonly oneOf: readonly SchemaNode[];
  readonly allOf: readonly SchemaNode[];
  readonly not: SchemaNode | undefined;
}

type Check = (node: SchemaNode, report: Report) => void;

export function checkJunctions({ anyOf, oneOf, allOf, not }: Junctions, report: Report, check: Check): void {
  if (anyOf.length > 0) checkAnyOf(anyOf, report, check);
  if (oneOf.length > 0) checkOneOf(oneOf, report, check);
  if (allOf.length > 0) checkAllOf(allOf, report, check);
  if (not && branchOf(not, report, check).isGood) {
    report.general((name) => `${quoted(name)} must not validate the schema (not)`);
  }
}

function branchOf(node: SchemaNode, report: Report, check: Check): Report {
  const branch = report.branch();
  check(node, branch);
  return branch;
}

/** The first branch with the most matches. */
const bestOf = (branches: readonly Report[]): Report =>
  branches.reduce((best, branch) => (branch.matches > best.matches ? branch : best));

function checkAnyOf(nodes: readonly SchemaNode[], report: Report, check: Check): void {
  const failed: Report[] = [];
  for (const node of nodes) {
    const branch = branchOf(node, report, check);
    if (branch.isGood) return report.merge(branch);
    failed.push(branch);
  }
  report.general((name) => `${quoted(name)} must validate at least one schema (anyOf)`);
  report.merge(bestOf(failed));
}

function checkOneOf(nodes: readonly SchemaNode[], report: Report, check: Check): void {
  const branches = nodes.map((node) => branchOf(node, report, check));
  const good = branches.filter((branch) => branch.isGood);
  if (good.length === 1) return report.merge(good[0]!);
  const found = good.length === 0 ? 'Found none valid' : `Found ${good.length} valid alternatives`;
  report.general((name) => `${quoted(name)} must validate one and only one schema (oneOf). ${found}`);
  if (good.length === 0) report.merge(bestOf(branches));
}

function checkAllOf(nodes: readonly SchemaNode[], report: Report, check: Check): void {
  const branches = nodes.map((node) => branchOf(node, report, check));
  for (const branch of branches) report.merge(branch);
  if (branches.every((branch) => branch.isGood)) return;
  const none = branches.some((branch) => branch.isGood) ? '' : '. None validated';
  report.general((name) => `${quoted(name)} must validate all the schemas (allOf)${none}`);
}
