package main

import (
	"encoding/json"
	"regexp"
)

// answerPattern tells why Go refuses a pattern, or which of the texts it matches.
func answerPattern(question json.RawMessage) string {
	var asked struct {
		Pattern string
		Texts   []string
	}
	read(question, &asked)
	pattern, err := regexp.Compile(asked.Pattern)
	if err != nil {
		return err.Error()
	}
	matches := ""
	for _, text := range asked.Texts {
		if pattern.MatchString(text) {
			matches += "1"
		} else {
			matches += "0"
		}
	}
	return matches
}
