package main

import (
	"encoding/json"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func answerQuantity(question json.RawMessage) string {
	var asked struct{ A, B string }
	read(question, &asked)
	a, err := resource.ParseQuantity(asked.A)
	if err != nil {
		return err.Error()
	}
	b, err := resource.ParseQuantity(asked.B)
	if err != nil {
		return err.Error()
	}
	answer := a.String()
	if a.Sign() >= 0 && a.CmpInt64(9e12) < 0 { // Beyond, Go's own numbers may be wrong.
		answer += " " + strconv.FormatInt(a.Value(), 10) + " " + strconv.FormatInt(a.MilliValue(), 10)
	}
	answer += " " + strconv.Itoa(a.Cmp(b))
	a.Add(b)
	return answer + " " + a.String()
}

func answerLabels(question json.RawMessage) string {
	var asked struct {
		Selector string
		Labels   []labels.Set
	}
	read(question, &asked)
	selector, err := labels.Parse(asked.Selector)
	if err != nil {
		return err.Error()
	}
	answer := ""
	for _, set := range asked.Labels {
		answer += strconv.FormatBool(selector.Matches(set)) + " "
	}
	return answer
}

func answerSelectorObject(question json.RawMessage) string {
	var asked struct {
		Selector metav1.LabelSelector
		Labels   []labels.Set
	}
	read(question, &asked)
	if errors := validation.ValidateLabelSelector(&asked.Selector, validation.LabelSelectorValidationOptions{}, field.NewPath("x")); len(errors) > 0 {
		answer := ""
		for _, err := range errors {
			answer += err.Error() + "\n"
		}
		return answer
	}
	selector, err := metav1.LabelSelectorAsSelector(&asked.Selector)
	if err != nil {
		return err.Error()
	}
	answer := selector.String()
	for _, set := range asked.Labels {
		answer += " " + strconv.FormatBool(selector.Matches(set))
	}
	return answer
}

func answerFields(question json.RawMessage) string {
	var asked struct {
		Selector string
		Fields   []fields.Set
	}
	read(question, &asked)
	selector, err := fields.ParseSelector(asked.Selector)
	if err != nil {
		return err.Error()
	}
	answer := ""
	for _, set := range asked.Fields {
		answer += strconv.FormatBool(selector.Matches(set)) + " "
	}
	return answer
}
