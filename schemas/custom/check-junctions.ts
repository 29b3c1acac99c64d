/** Validates anyOf, oneOf, allOf and not. If no alternative matches, the errors of the closest one are reported. */
import { quoted } from '../go/quote.js';
import type { ValidationReport } from './validation-report.js';
import type { SchemaNode } from './schema-node.js';

export interface Junctions {
  readonly anyOf: readonly SchemaNode[];
  readonly oneOf: readonly SchemaNode[];
  readonly allOf: readonly SchemaNode[];
  readonly not: SchemaNode | undefined;
}

type Check = (node: SchemaNode, report: ValidationReport) => void;

export function checkJunctions({ anyOf, oneOf, allOf, not }: Junctions, report: ValidationReport, check: Check): void {
  if (anyOf.length > 0) checkAnyOf(anyOf, report, check);
  if (oneOf.length > 0) checkOneOf(oneOf, report, check);
  if (allOf.length > 0) checkAllOf(allOf, report, check);
  if (not && branchOf(not, report, check).isValid) {
    report.addGeneral((name) => `${quoted(name)} must not validate the schema (not)`);
  }
}

function branchOf(node: SchemaNode, report: ValidationReport, check: Check): ValidationReport {
  const branch = report.branch();
  check(node, branch);
  return branch;
}

/** The first branch with the most matches. */
const bestOf = (branches: readonly ValidationReport[]): ValidationReport =>
  branches.reduce((best, branch) => (branch.matches > best.matches ? branch : best));

function checkAnyOf(nodes: readonly SchemaNode[], report: ValidationReport, check: Check): void {
  const failed: ValidationReport[] = [];
  for (const node of nodes) {
    const branch = branchOf(node, report, check);
    if (branch.isValid) return report.merge(branch);
    failed.push(branch);
  }
  report.addGeneral((name) => `${quoted(name)} must validate at least one schema (anyOf)`);
  report.merge(bestOf(failed));
}

function checkOneOf(nodes: readonly SchemaNode[], report: ValidationReport, check: Check): void {
  const branches = nodes.map((node) => branchOf(node, report, check));
  const valid = branches.filter((branch) => branch.isValid);
  if (valid.length === 1) return report.merge(valid[0]!);
  const found = valid.length === 0 ? 'Found none valid' : `Found ${valid.length} valid alternatives`;
  report.addGeneral((name) => `${quoted(name)} must validate one and only one schema (oneOf). ${found}`);
  if (valid.length === 0) report.merge(bestOf(branches));
}

function checkAllOf(nodes: readonly SchemaNode[], report: ValidationReport, check: Check): void {
  const branches = nodes.map((node) => branchOf(node, report, check));
  for (const branch of branches) report.merge(branch);
  if (branches.every((branch) => branch.isValid)) return;
  const none = branches.some((branch) => branch.isValid) ? '' : '. None validated';
  report.addGeneral((name) => `${quoted(name)} must validate all the schemas (allOf)${none}`);
}
