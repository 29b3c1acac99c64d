package main

import (
	"encoding/json"
	"fmt"
	"strings"
	_ "unsafe" // For functions that the kubelet keeps to itself.

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/kubelet/preemption"
	"k8s.io/kubernetes/pkg/kubelet/qos"
)

var _ = preemption.NewCriticalPodAdmissionHandler

type lack struct {
	Name   v1.ResourceName
	Amount int64
}

//go:linkname getPodsToPreempt k8s.io/kubernetes/pkg/kubelet/preemption.getPodsToPreempt
func getPodsToPreempt(newcomer *v1.Pod, pods []*v1.Pod, lacks []*lack) ([]*v1.Pod, error)

func answerPreemption(question json.RawMessage) string {
	var asked struct {
		Newcomer *v1.Pod
		Pods     []*v1.Pod
		Lacks    []*lack
	}
	read(question, &asked)
	chosen, err := getPodsToPreempt(asked.Newcomer, asked.Pods, asked.Lacks)
	if err != nil {
		return "none"
	}
	names := []string{}
	for _, pod := range chosen {
		names = append(names, pod.Name)
	}
	return strings.Join(names, " ")
}

func answerOomScores(question json.RawMessage) string {
	var pod v1.Pod
	read(question, &pod)
	scores := []int{}
	for _, container := range append(append([]v1.Container{}, pod.Spec.InitContainers...), pod.Spec.Containers...) {
		scores = append(scores, qos.GetContainerOOMScoreAdjust(&pod, &container, 64<<30))
	}
	return fmt.Sprint(scores)
}
