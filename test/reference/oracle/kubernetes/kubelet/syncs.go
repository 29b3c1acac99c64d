package main

import (
	"context"
	"encoding/json"
	"fmt"
	"sort"
	"strings"
	"unsafe"

	cadvisorapi "github.com/google/cadvisor/lib/model"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/record"
	internalapi "k8s.io/cri-api/pkg/apis"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	criservices "k8s.io/cri-api/pkg/apis/testing"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	fakes "k8s.io/kubernetes/pkg/kubelet/container/testing"
	"k8s.io/kubernetes/pkg/kubelet/prober/results"
)

//go:linkname newManager k8s.io/kubernetes/pkg/kubelet/kuberuntime.newFakeKubeRuntimeManager
func newManager(ctx context.Context, runtime internalapi.RuntimeService, images internalapi.ImageManagerService, machine *cadvisorapi.MachineInfo, os kubecontainer.OSInterface, helper kubecontainer.RuntimeHelper, tracer trace.Tracer, recorder *record.FakeRecorder) (*manager, error)

// manager is how the planner begins, up to the results of probes.
type manager struct {
	_                            string
	_, _                         any
	_, _                         unsafe.Pointer
	_, _                         any
	liveness, readiness, startup results.Manager
}

type toKill struct {
	_                     *v1.Container
	name, message, reason string
}

type plan struct {
	killPod, createSandbox bool
	_                      string
	attempt                uint32
	initContainers         []int
	containers             []int
	kills                  map[kubecontainer.ContainerID]toKill
	ephemeral              []int
	_                      map[v1.ResourceName][]struct{}
	_, _                   []v1.Volume
	_                      bool
	resets                 []struct{ _ [5]uintptr }
	_                      bool
}

//go:linkname computePodActions k8s.io/kubernetes/pkg/kubelet/kuberuntime.(*kubeGenericRuntimeManager).computePodActions
func computePodActions(m *manager, ctx context.Context, pod *v1.Pod, status *kubecontainer.PodStatus, restartAll bool) plan

type event struct {
	Kind, Name string
	Code       int
}

// life is a pod of which each container that is started runs until an event says otherwise.
type life struct {
	manager *manager
	pod     *v1.Pod
	status  kubecontainer.PodStatus
	log     []string
	ended   bool
	started int
	// active has the IDs of the containers of the current sandbox.
	active map[string]bool
}

func answerLife(question json.RawMessage) string {
	var asked struct {
		Pod    *v1.Pod
		Events []event
	}
	read(question, &asked)
	ctx := context.Background()
	manager, err := newManager(ctx, criservices.NewFakeRuntimeService(), criservices.NewFakeImageService(), &cadvisorapi.MachineInfo{MemoryCapacity: 1 << 30}, &fakes.FakeOS{}, &fakes.FakeRuntimeHelper{}, noop.NewTracerProvider().Tracer(""), &record.FakeRecorder{})
	if err != nil {
		panic(err)
	}
	lived := life{manager: manager, pod: asked.Pod}
	lived.settle()
	for _, happened := range asked.Events {
		if lived.ended {
			break
		}
		if lived.happens(happened) {
			lived.settle()
		}
	}
	return strings.Join(lived.log, "\n")
}

func (l *life) say(format string, values ...any) {
	l.log = append(l.log, fmt.Sprintf(format, values...))
}

func (l *life) settle() {
	for round := 0; round < 20 && !l.ended; round++ {
		before := len(l.log)
		l.step()
		if len(l.log) == before {
			return
		}
	}
}

func (l *life) step() {
	l.status.ActiveContainerStatuses = nil
	for _, status := range l.status.ContainerStatuses {
		if l.active[status.ID.ID] {
			l.status.ActiveContainerStatuses = append(l.status.ActiveContainerStatuses, status)
		}
	}
	restartAll := kubecontainer.ShouldAllContainersRestart(l.pod, &l.status, nil)
	next := computePodActions(l.manager, context.Background(), l.pod, &l.status, restartAll)
	if restartAll {
		l.say("all begin anew")
		l.forget(append(append([]v1.Container{}, l.pod.Spec.InitContainers...), l.pod.Spec.Containers...))
		return
	}
	if next.killPod && !next.createSandbox {
		l.say("finished")
		l.ended = true
		return
	}
	if next.createSandbox {
		l.renew(next.attempt)
	}
	kills := []string{}
	for id, killed := range next.kills {
		kills = append(kills, "kill "+killed.name+": "+killed.message)
		l.end(id.ID, 137)
	}
	sort.Strings(kills)
	l.log = append(l.log, kills...)
	for _, i := range next.ephemeral {
		container := v1.Container(l.pod.Spec.EphemeralContainers[i].EphemeralContainerCommon)
		l.start(&container)
	}
	for _, i := range next.initContainers {
		l.start(&l.pod.Spec.InitContainers[i])
	}
	for _, i := range next.containers {
		l.start(&l.pod.Spec.Containers[i])
	}
}

// renew leaves of the former sandbox what its main containers became.
func (l *life) renew(attempt uint32) {
	l.say("sandbox %d", attempt)
	l.active = map[string]bool{}
	network := &runtimeapi.PodSandboxNetworkStatus{Ip: "10.0.0.1"}
	l.status.SandboxStatuses = []*runtimeapi.PodSandboxStatus{{Id: "s", Metadata: &runtimeapi.PodSandboxMetadata{Attempt: attempt}, Network: network}}
	for _, status := range l.status.ContainerStatuses {
		if status.State == kubecontainer.ContainerStateRunning {
			l.end(status.ID.ID, 137)
		}
	}
	l.forget(l.pod.Spec.InitContainers)
}

func (l *life) forget(containers []v1.Container) {
	left := []*kubecontainer.Status{}
	for _, status := range l.status.ContainerStatuses {
		isGone := false
		for _, container := range containers {
			isGone = isGone || container.Name == status.Name
		}
		if !isGone {
			left = append(left, status)
		}
	}
	l.status.ContainerStatuses = left
}

func (l *life) start(container *v1.Container) {
	l.say("start %s", container.Name)
	l.started++
	id := kubecontainer.ContainerID{Type: "t", ID: fmt.Sprint(l.started)}
	l.active[id.ID] = true
	status := &kubecontainer.Status{ID: id, Name: container.Name, State: kubecontainer.ContainerStateRunning, Hash: kubecontainer.HashContainer(container)}
	for i, known := range l.status.ContainerStatuses {
		if known.Name == container.Name {
			l.status.ContainerStatuses[i] = status
			return
		}
	}
	l.status.ContainerStatuses = append(l.status.ContainerStatuses, status)
}

func (l *life) end(id string, code int) {
	for _, status := range l.status.ContainerStatuses {
		if status.ID.ID == id {
			status.State, status.ExitCode = kubecontainer.ContainerStateExited, code
		}
	}
}

// happens is false for what can't.
func (l *life) happens(what event) bool {
	if what.Kind == "lost" {
		l.status.SandboxStatuses[0].State = runtimeapi.PodSandboxState_SANDBOX_NOTREADY
		return true
	}
	if what.Kind == "debug" {
		for _, known := range l.pod.Spec.EphemeralContainers {
			if known.Name == what.Name {
				return true
			}
		}
		added := v1.EphemeralContainerCommon{Name: what.Name, Image: "i"}
		l.pod.Spec.EphemeralContainers = append(l.pod.Spec.EphemeralContainers, v1.EphemeralContainer{EphemeralContainerCommon: added})
		return true
	}
	status := l.status.FindContainerStatusByName(what.Name)
	if status == nil || status.State != kubecontainer.ContainerStateRunning {
		return false
	}
	if !l.isPossible(what, status.ID) {
		return false
	}
	switch what.Kind {
	case "exit":
		l.end(status.ID.ID, what.Code)
	case "started":
		l.manager.startup.Set(status.ID, results.Success, l.pod)
	case "unstarted":
		l.manager.startup.Set(status.ID, results.Failure, l.pod)
	case "dead":
		l.manager.liveness.Set(status.ID, results.Failure, l.pod)
	case "image":
		for _, containers := range [][]v1.Container{l.pod.Spec.InitContainers, l.pod.Spec.Containers} {
			for i := range containers {
				if containers[i].Name == what.Name {
					containers[i].Image += "x"
				}
			}
		}
	}
	return true
}

// isPossible knows that startup is probed first, and liveness after it.
func (l *life) isPossible(what event, id kubecontainer.ContainerID) bool {
	begins, isProbed := false, false
	for _, container := range append(append([]v1.Container{}, l.pod.Spec.InitContainers...), l.pod.Spec.Containers...) {
		if container.Name == what.Name {
			begins, isProbed = container.StartupProbe != nil, container.LivenessProbe != nil
		}
	}
	if result, isKnown := l.manager.startup.Get(id); isKnown && result == results.Success {
		begins = false
	}
	switch what.Kind {
	case "started", "unstarted":
		return begins
	case "dead":
		return !begins && isProbed
	case "image":
		return !begins
	}
	return true
}
