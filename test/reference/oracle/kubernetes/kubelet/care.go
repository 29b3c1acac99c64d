package main

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"
	"unsafe"

	"go.opentelemetry.io/otel/trace/noop"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/record"
	statsapi "k8s.io/kubelet/pkg/apis/stats/v1alpha1"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/container/testing"
	"k8s.io/kubernetes/pkg/kubelet/eviction"
	"k8s.io/kubernetes/pkg/kubelet/images"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/utils/clock"
)

//go:linkname synchronize k8s.io/kubernetes/pkg/kubelet/eviction.(*managerImpl).synchronize
func synchronize(manager unsafe.Pointer, ctx context.Context, disks eviction.DiskInfoProvider, pods eviction.ActivePodsFunc) ([]*v1.Pod, error)

type machine struct {
	statsapi.Summary
	HasImageDisk bool
}

func (m machine) Get(context.Context, bool) (*statsapi.Summary, error) { return &m.Summary, nil }
func (m machine) GetCPUAndMemoryStats(context.Context) (*statsapi.Summary, error) {
	return &m.Summary, nil
}
func (m machine) HasDedicatedImageFs(context.Context) (bool, error)     { return m.HasImageDisk, nil }
func (m machine) HasDedicatedContainerFs(context.Context) (bool, error) { return false, nil }
func (m machine) DeleteUnusedImages(context.Context) error              { return nil }
func (m machine) DeleteAllUnusedContainers(context.Context) error       { return nil }
func (m machine) ImageFsStats(context.Context) (*statsapi.FsStats, *statsapi.FsStats, error) {
	return m.Node.Fs, m.Node.Fs, nil
}

// answerEviction says which pods a machine evicts, with which words, and whether it takes another.
func answerEviction(question json.RawMessage) string {
	var asked struct {
		Hard         map[string]string
		HasImageDisk bool
		Summary      statsapi.Summary
		Pods         []*v1.Pod
		Newcomer     v1.Pod
	}
	read(question, &asked)
	thresholds, err := eviction.ParseThresholdConfig(nil, asked.Hard, nil, nil, nil)
	if err != nil {
		return err.Error()
	}
	answer := []string{}
	kill := func(pod *v1.Pod, _ bool, grace *int64, change func(*v1.PodStatus)) error {
		var status v1.PodStatus
		change(&status)
		answer = append(answer, fmt.Sprintf("%s %d %s %s %s", pod.Name, *grace, status.Phase, status.Reason, status.Message))
		for _, condition := range status.Conditions {
			answer = append(answer, fmt.Sprintf("%s %s %s", condition.Type, condition.Reason, condition.Message))
		}
		return nil
	}
	m := machine{asked.Summary, asked.HasImageDisk}
	config := eviction.Config{PressureTransitionPeriod: time.Minute, Thresholds: thresholds}
	manager, admission := eviction.NewManager(m, config, kill, m, m, &record.FakeRecorder{}, &v1.ObjectReference{}, clock.RealClock{}, true)
	synchronize(reflect.ValueOf(manager).UnsafePointer(), context.Background(), m, func() []*v1.Pod { return asked.Pods })
	answer = append(answer, fmt.Sprint(manager.IsUnderMemoryPressure(), manager.IsUnderDiskPressure(), manager.IsUnderPIDPressure()))
	verdict := admission.Admit(context.Background(), &lifecycle.PodAdmitAttributes{Pod: &asked.Newcomer})
	return strings.Join(append(answer, fmt.Sprint(verdict.Admit, " ", verdict.Reason)), "\n")
}

// imageRecord has the fields of the kubelet's own.
type imageRecord struct {
	handler                 string
	firstDetected, lastUsed time.Time
	size                    int64
	pinned                  bool
}

type imageStore struct {
	testing.FakeRuntime
	removed []string
}

func (s *imageStore) RemoveImage(_ context.Context, image kubecontainer.ImageSpec) error {
	s.removed = append(s.removed, image.Image)
	return nil
}

// answerImages says which images are deleted, in their order.
func answerImages(question json.RawMessage) string {
	var asked struct {
		Disk   statsapi.FsStats
		Images []struct {
			ID                             string
			Bytes, AgeSeconds, IdleSeconds int64
			InUse                          bool
		}
	}
	read(question, &asked)
	store := &imageStore{}
	records := map[string]*imageRecord{}
	now := time.Now()
	pod := &kubecontainer.Pod{}
	for _, image := range asked.Images {
		store.ImageList = append(store.ImageList, kubecontainer.Image{ID: image.ID, Size: image.Bytes})
		known := &imageRecord{firstDetected: now.Add(-time.Duration(image.AgeSeconds) * time.Second)}
		if image.IdleSeconds > 0 {
			known.lastUsed = now.Add(-time.Duration(image.IdleSeconds) * time.Second)
		}
		records[image.ID] = known
		if image.InUse {
			pod.Containers = append(pod.Containers, &kubecontainer.Container{ImageID: image.ID})
		}
	}
	store.AllPodList = []*testing.FakePod{{Pod: pod}}
	policy := images.ImageGCPolicy{HighThresholdPercent: 85, LowThresholdPercent: 80, MinAge: 2 * time.Minute}
	m := machine{Summary: statsapi.Summary{Node: statsapi.NodeStats{Fs: &asked.Disk}}}
	manager, err := images.NewImageGCManager(store, m, nil, &record.FakeRecorder{}, &v1.ObjectReference{}, policy, noop.NewTracerProvider())
	if err != nil {
		return err.Error()
	}
	field := reflect.ValueOf(manager).Elem().FieldByName("imageRecords")
	*(*map[string]*imageRecord)(field.Addr().UnsafePointer()) = records
	answer := ""
	if err := manager.GarbageCollect(context.Background(), now); err != nil {
		_, freed, _ := strings.Cut(err.Error(), "(freed ")
		answer = "short " + strings.Fields(freed)[0]
	}
	return strings.Join(append(store.removed, answer), "\n")
}
