package main

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	kubeyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// answerYamlBody reads a body as the API server does: its value, and then what strict field validation finds.
func answerYamlBody(question json.RawMessage) string {
	var body string
	read(question, &body)
	value, err := yaml.YAMLToJSON([]byte(body))
	if err != nil {
		return "refused"
	}
	if _, err := yaml.YAMLToJSONStrict([]byte(body)); err != nil {
		return exactly(value) + "\n" + strings.TrimPrefix(err.Error(), "yaml: unmarshal errors:\n")
	}
	return exactly(value)
}

// answerManifests reads a file as kubectl does.
func answerManifests(question json.RawMessage) string {
	var file string
	read(question, &file)
	documents := []string{}
	decoder := kubeyaml.NewYAMLOrJSONDecoder(strings.NewReader(file), 4096)
	for {
		var document runtime.RawExtension
		if err := decoder.Decode(&document); err == io.EOF {
			return strings.Join(documents, "\n")
		} else if err != nil {
			return "refused"
		}
		if raw := bytes.TrimSpace(document.Raw); len(raw) > 0 && string(raw) != "null" {
			documents = append(documents, exactly(raw))
		}
	}
}

// exactly is JSON with sorted keys and the numbers as they were written.
func exactly(data []byte) string {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		panic(err)
	}
	return text(value)
}
