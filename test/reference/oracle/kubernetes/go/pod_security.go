package main

import (
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
)

var standards = func() policy.Evaluator {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		panic(err)
	}
	return evaluator
}()

// answerJudgedPod tells what a pod does against either level in one version, first in brief.
func answerJudgedPod(question json.RawMessage) string {
	var asked struct {
		Version string     `json:"version"`
		Pod     corev1.Pod `json:"pod"`
	}
	read(question, &asked)
	version, err := api.ParseVersion(asked.Version)
	if err != nil {
		panic(err)
	}
	var lines []string
	for _, level := range []api.Level{api.LevelBaseline, api.LevelRestricted} {
		against := api.LevelVersion{Level: level, Version: version}
		result := policy.AggregateCheckResults(standards.EvaluatePod(against, &asked.Pod.ObjectMeta, &asked.Pod.Spec))
		lines = append(lines, result.ForbiddenReason(), result.ForbiddenDetail())
	}
	return strings.Join(lines, "\n")
}

// answerPodPolicy tells what a namespace's labels ask for, and what is wrong with them.
func answerPodPolicy(question json.RawMessage) string {
	var labels map[string]string
	read(question, &labels)
	privileged := api.LevelVersion{Level: api.LevelPrivileged, Version: api.LatestVersion()}
	defaults := api.Policy{Enforce: privileged, Audit: privileged, Warn: privileged}
	wanted, errs := api.PolicyToEvaluate(labels, defaults)
	lines := []string{wanted.Enforce.String(), wanted.Audit.String(), wanted.Warn.String()}
	for _, err := range errs {
		lines = append(lines, err.Error())
	}
	return strings.Join(lines, "\n")
}
