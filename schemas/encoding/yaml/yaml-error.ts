/** Malformed YAML. Messages resemble those of Kubernetes' parser: `yaml: line 3: did not find expected key`. */
export class YamlSyntaxError extends SyntaxError {}

/** `line` is 1-based. */
export const yamlError = (line: number, problem: string): YamlSyntaxError =>
  new YamlSyntaxError(`yaml: line ${line}: ${problem}`);
