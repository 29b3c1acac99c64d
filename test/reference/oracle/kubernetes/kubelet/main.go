// Command kubelet answers questions with the kubelet's own code. Each line of its input is a mechanism's name and a question as JSON, each line of its output an answer.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	_ "unsafe" // Functions that the kubelet keeps to itself are reached by their names.

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/kubelet"
	kubeletconfig "k8s.io/kubernetes/pkg/kubelet/apis/config"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/envvars"
	"k8s.io/kubernetes/pkg/kubelet/status"
	"k8s.io/kubernetes/pkg/probe/http"
)

var _ = kubelet.NewMainKubelet

//go:linkname getPhase k8s.io/kubernetes/pkg/kubelet.getPhase
func getPhase(logger klog.Logger, pod *v1.Pod, info []v1.ContainerStatus, isTerminal, hasInitialized bool) v1.PodPhase

//go:linkname managedHostsFileContent k8s.io/kubernetes/pkg/kubelet.managedHostsFileContent
func managedHostsFileContent(ips []string, hostName, domain string, aliases []v1.HostAlias) []byte

var mechanisms = map[string]func(json.RawMessage) string{
	"probe-requests":    answerRequest,
	"probe-commands":    answerCommand,
	"pod-shares":        answerShare,
	"pod-statuses":      answerStatus,
	"service-variables": answerVariables,
	"hosts-files":       answerHosts,
	"pod-syncs":         answerLife,
	"resolver-files":    answerResolver,
	"pod-hostnames":     answerHostname,
	"corrected-starts":  answerCorrection,
	"environments":      answerEnvironment,
	"container-mounts":  answerMounts,
	"variable-files":    answerVariableFile,
	"preempted-pods":    answerPreemption,
	"oom-scores":        answerOomScores,
	"evictions":         answerEviction,
	"unused-images":     answerImages,
	"driver-volumes":    answerVolume,
}

func answerRequest(question json.RawMessage) string {
	var asked struct {
		Get       v1.HTTPGetAction
		Container v1.Container
	}
	read(question, &asked)
	request, err := http.NewRequestForHTTPGetAction(&asked.Get, &asked.Container, "10.0.0.5", "probe")
	if err != nil {
		return err.Error()
	}
	agent := strings.ReplaceAll(request.Header.Get("User-Agent"), "kube-probe/.", "kube-probe/1.37") // The version is linked in by Kubernetes' own builds.
	request.Header.Del("User-Agent")
	return fmt.Sprintf("%s %s %s %q %s", request.URL.Scheme, request.URL.Host, request.URL.RequestURI(), agent, text(request.Header))
}

func answerCommand(question json.RawMessage) string {
	var asked v1.Container
	read(question, &asked)
	return text(kubecontainer.ExpandContainerCommandOnlyStatic(asked.Command, asked.Env))
}

func answerShare(question json.RawMessage) string {
	var pod v1.Pod
	read(question, &pod)
	share := cm.ResourceConfigForPod(&pod, true, 100000, false, kubeletconfig.NoneMemoryReservationPolicy)
	quota, memory := int64(0), int64(0)
	if share.CPUQuota != nil {
		quota = *share.CPUQuota
	}
	if share.Memory != nil {
		memory = *share.Memory
	}
	return fmt.Sprint(*share.CPUShares, " ", quota, " ", memory)
}

func answerStatus(question json.RawMessage) string {
	var pod v1.Pod
	read(question, &pod)
	all := append(append([]v1.ContainerStatus{}, pod.Status.InitContainerStatuses...), pod.Status.ContainerStatuses...)
	hasInitialized := false
	for _, one := range pod.Status.ContainerStatuses {
		hasInitialized = hasInitialized || one.State.Running != nil || one.State.Terminated != nil || one.LastTerminationState.Terminated != nil
	}
	phase := getPhase(klog.Background(), &pod, all, false, hasInitialized)
	answer := string(phase)
	for _, condition := range []v1.PodCondition{
		status.GeneratePodInitializedCondition(&pod, &pod.Status, all, phase),
		status.GeneratePodReadyCondition(&pod, &pod.Status, pod.Status.Conditions, all, phase),
		status.GenerateContainersReadyCondition(&pod, &pod.Status, all, phase),
	} {
		answer += fmt.Sprintf("\n%s %s %s %s", condition.Type, condition.Status, condition.Reason, condition.Message)
	}
	return answer
}

func answerVariables(question json.RawMessage) string {
	var services []*v1.Service
	read(question, &services)
	variables := map[string]string{}
	for _, variable := range envvars.FromServices(services) {
		variables[variable.Name] = variable.Value
	}
	return text(variables)
}

func answerHosts(question json.RawMessage) string {
	var asked struct {
		IPs              []string
		HostName, Domain string
		Aliases          []v1.HostAlias
	}
	read(question, &asked)
	return string(managedHostsFileContent(asked.IPs, asked.HostName, asked.Domain, asked.Aliases))
}

type line struct {
	Mechanism string          `json:"mechanism"`
	Question  json.RawMessage `json:"question"`
}

func main() {
	silence := flag.NewFlagSet("", flag.PanicOnError)
	klog.InitFlags(silence)
	silence.Parse([]string{"-logtostderr=false", "-stderrthreshold=FATAL"})
	klog.SetOutput(io.Discard)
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
