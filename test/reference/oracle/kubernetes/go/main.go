// Command kubernetes answers questions with Kubernetes' own code. Each line of its input is a mechanism's name and a question as JSON, each line of its output an answer.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
)

var mechanisms = map[string]func(json.RawMessage) string{
	"quantities":       answerQuantity,
	"label-selectors":  answerLabels,
	"selector-objects": answerSelectorObject,
	"field-selectors":  answerFields,
	"patches":          answerPatch,
	"patterns":         answerPattern,
	"custom-objects":   answerCustom,
	"built-in-objects": answerBuiltIn,
	"created-objects":  answerCreation,
	"yaml-scalars":     answerYamlBody,
	"yaml-bodies":      answerYamlBody,
	"manifest-files":   answerManifests,
	"judged-pods":      answerJudgedPod,
	"pod-policies":     answerPodPolicy,
	"accesses":         answerAccess,
	"granted-rules":    answerGrant,
	"quota-usages":     answerQuota,
}

type line struct {
	Mechanism string          `json:"mechanism"`
	Question  json.RawMessage `json:"question"`
}

func main() {
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 1<<26)
	output := bufio.NewWriter(os.Stdout)
	defer output.Flush()
	for input.Scan() {
		var asked line
		read(input.Bytes(), &asked)
		output.WriteString(text(mechanisms[asked.Mechanism](asked.Question)) + "\n")
	}
}

func read(data []byte, into any) {
	if err := json.Unmarshal(data, into); err != nil {
		panic(err)
	}
}

// text is JSON with sorted keys and without escapes that only HTML needs.
func text(value any) string {
	var written bytes.Buffer
	encoder := json.NewEncoder(&written)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err)
	}
	return string(bytes.TrimSpace(written.Bytes()))
}

// sorted gives an object's JSON the one order.
func sorted(data []byte) string {
	var value any
	read(data, &value)
	return text(value)
}
