/** Text that is no YAML. The message is like that of Kubernetes' own parser: `yaml: line 3: did not find expected key`. */
export class YamlSyntaxError extends SyntaxError {}

/** `line` counts from 1. */
export const yamlError = (line: number, problem: string): YamlSyntaxError =>
  new YamlSyntaxError(`yaml: line ${line}: ${problem}`);
