package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	_ "unsafe" // Functions that the kubelet keeps to itself are reached by their names.

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/volume"
	"k8s.io/kubernetes/pkg/volume/util/hostutil"
	"k8s.io/kubernetes/pkg/volume/util/subpath"
)

//go:linkname makeMounts k8s.io/kubernetes/pkg/kubelet.makeMounts
func makeMounts(logger klog.Logger, pod *v1.Pod, podDir string, container *v1.Container, hostName, domain string, ips []string, volumes kubecontainer.VolumeMap, host hostutil.HostUtils, subpaths subpath.Interface, env []kubecontainer.EnvVar, canRecurse bool, images kubecontainer.ImageVolumes) ([]kubecontainer.Mount, func(), error)

type mountedVolume struct {
	volume.Mounter
	v1.Volume
}

func (m mountedVolume) GetPath() string { return "/volumes/" + m.Name }

// GetAttributes says what the plug-ins of these kinds say.
func (m mountedVolume) GetAttributes() volume.Attributes {
	isWritten := m.ConfigMap != nil || m.Secret != nil || m.Projected != nil || m.DownwardAPI != nil
	return volume.Attributes{ReadOnly: isWritten || m.PersistentVolumeClaim != nil && m.PersistentVolumeClaim.ReadOnly}
}

type everyPath struct{ hostutil.HostUtils }

func (everyPath) PathExists(string) (bool, error) { return true, nil }

func answerMounts(question json.RawMessage) string {
	var asked struct {
		Pod        *v1.Pod
		Env        []kubecontainer.EnvVar
		IPs        []string
		CanRecurse bool
	}
	read(question, &asked)
	folder := must(os.MkdirTemp("", "pod"))
	defer os.RemoveAll(folder)
	volumes := kubecontainer.VolumeMap{}
	for _, one := range asked.Pod.Spec.Volumes {
		volumes[one.Name] = kubecontainer.VolumeInfo{Mounter: mountedVolume{Volume: one}}
	}
	container := &asked.Pod.Spec.Containers[0]
	mounts, _, err := makeMounts(klog.Background(), asked.Pod, folder, container, "p", "", asked.IPs, volumes, everyPath{}, &subpath.FakeSubpath{}, asked.Env, asked.CanRecurse, nil)
	if err != nil {
		return err.Error()
	}
	lines := []string{}
	for _, mount := range mounts {
		from := strings.Replace(mount.HostPath, folder, "/pod", 1)
		lines = append(lines, fmt.Sprintf("%s %s %t %t %d", from, mount.ContainerPath, mount.ReadOnly, mount.RecursiveReadOnly, mount.Propagation))
	}
	return strings.Join(lines, "\n")
}
