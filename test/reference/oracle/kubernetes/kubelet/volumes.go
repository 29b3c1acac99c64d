package main

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	authenticationv1 "k8s.io/api/authentication/v1"
	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/record"
	"k8s.io/kubernetes/pkg/volume"
	volumecsi "k8s.io/kubernetes/pkg/volume/csi"
	volumetesting "k8s.io/kubernetes/pkg/volume/testing"
)

const driverName = "disks.example.com"

type volumeQuestion struct {
	Pod        *v1.Pod
	Volume     *v1.Volume
	Persistent *v1.PersistentVolume
	IsReadOnly bool
	Driver     *storagev1.CSIDriverSpec
	Metadata   map[string]string
	Secrets    map[string]map[string]string
	Can        []int32
}

// asked is what a driver is asked, in words that both sides have.
type asked struct {
	Volume, Staging, Target, FsType, Group string
	Mode                                   int32
	IsReadOnly                             bool
	Flags                                  []string
	Publish, Secrets, Context              map[string]string
}

type volumeAnswer struct {
	IsRefused, IsGrouped bool
	Attachment           string
	Stage, Publish       *asked
}

// recorder is a driver that does nothing, and an API that has what the question says.
type recorder struct {
	csi.UnimplementedNodeServer
	csi.UnimplementedIdentityServer
	root     string
	question volumeQuestion
	answer   volumeAnswer
}

func (r *recorder) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: "node-1"}, nil
}

func (r *recorder) NodeGetCapabilities(context.Context, *csi.NodeGetCapabilitiesRequest) (*csi.NodeGetCapabilitiesResponse, error) {
	reply := &csi.NodeGetCapabilitiesResponse{}
	for _, can := range r.question.Can {
		rpc := &csi.NodeServiceCapability_RPC{Type: csi.NodeServiceCapability_RPC_Type(can)}
		reply.Capabilities = append(reply.Capabilities, &csi.NodeServiceCapability{Type: &csi.NodeServiceCapability_Rpc{Rpc: rpc}})
	}
	return reply, nil
}

func (r *recorder) NodeStageVolume(_ context.Context, q *csi.NodeStageVolumeRequest) (*csi.NodeStageVolumeResponse, error) {
	r.answer.Stage = r.heard(q.VolumeCapability, asked{Volume: q.VolumeId, Staging: q.StagingTargetPath, Publish: q.PublishContext, Secrets: q.Secrets, Context: q.VolumeContext})
	return &csi.NodeStageVolumeResponse{}, nil
}

func (r *recorder) NodePublishVolume(_ context.Context, q *csi.NodePublishVolumeRequest) (*csi.NodePublishVolumeResponse, error) {
	r.answer.Publish = r.heard(q.VolumeCapability, asked{Volume: q.VolumeId, Staging: q.StagingTargetPath, Target: q.TargetPath, IsReadOnly: q.Readonly, Publish: q.PublishContext, Secrets: q.Secrets, Context: q.VolumeContext})
	return &csi.NodePublishVolumeResponse{}, nil
}

func (r *recorder) heard(capability *csi.VolumeCapability, what asked) *asked {
	what.Mode = int32(capability.AccessMode.Mode)
	what.FsType = capability.GetMount().GetFsType()
	what.Flags = capability.GetMount().GetMountFlags()
	what.Group = capability.GetMount().GetVolumeMountGroup()
	what.Staging = strings.Replace(what.Staging, r.root, "", 1)
	what.Target = strings.Replace(what.Target, r.root, "", 1)
	return &what
}

func (r *recorder) Get(name string) (*storagev1.CSIDriver, error) {
	if r.question.Driver == nil {
		return nil, errors.NewNotFound(schema.GroupResource{Resource: "csidrivers"}, name)
	}
	return &storagev1.CSIDriver{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: *r.question.Driver}, nil
}

func (r *recorder) List(labels.Selector) ([]*storagev1.CSIDriver, error) { return nil, nil }

// AddProgressNotifier and ChangePermissions are called where a volume is given to the pod's group.
func (r *recorder) AddProgressNotifier(*v1.Pod, record.EventRecorder) volume.VolumeOwnershipChanger {
	return r
}

func (r *recorder) ChangePermissions() error {
	r.answer.IsGrouped = true
	return nil
}

func (r *recorder) attachment(action clienttesting.Action) (bool, runtime.Object, error) {
	r.answer.Attachment = action.(clienttesting.GetAction).GetName()
	return true, &storagev1.VolumeAttachment{Status: storagev1.VolumeAttachmentStatus{Attached: true, AttachmentMetadata: r.question.Metadata}}, nil
}

func (r *recorder) secret(action clienttesting.Action) (bool, runtime.Object, error) {
	found := &v1.Secret{Data: map[string][]byte{}}
	for key, value := range r.question.Secrets[action.(clienttesting.GetAction).GetName()] {
		found.Data[key] = []byte(value)
	}
	return true, found, nil
}

func (r *recorder) token(action clienttesting.Action) (bool, runtime.Object, error) {
	request := action.(clienttesting.CreateAction).GetObject().(*authenticationv1.TokenRequest)
	until := time.Unix(1767225600+*request.Spec.ExpirationSeconds, 0).UTC()
	request.Status = authenticationv1.TokenRequestStatus{Token: "for " + strings.Join(request.Spec.Audiences, ""), ExpirationTimestamp: metav1.NewTime(until)}
	return true, request, nil
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type csiNode struct {
	*recorder
	plugin volume.DeviceMountableVolumePlugin
}

// theCsiNode is a kubelet's part for storage drivers with the recorder as its only driver and its API.
var theCsiNode = sync.OnceValue(func() csiNode {
	r := &recorder{root: must(os.MkdirTemp("", "csi"))}
	socket := filepath.Join(r.root, "csi.sock")
	server := grpc.NewServer()
	csi.RegisterNodeServer(server, r)
	csi.RegisterIdentityServer(server, r)
	go server.Serve(must(net.Listen("unix", socket)))
	client := fake.NewClientset(&v1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-1"}})
	client.PrependReactor("get", "volumeattachments", r.attachment)
	client.PrependReactor("get", "secrets", r.secret)
	client.PrependReactor("create", "serviceaccounts", r.token)
	plugins := volumecsi.ProbeVolumePlugins()
	volumetesting.NewFakeKubeletVolumeHostWithCSINodeName(&testing.T{}, r.root, client, plugins, "node-1", r, nil)
	if err := volumecsi.PluginHandler.RegisterPlugin(context.Background(), driverName, socket, []string{"1.0.0"}, nil); err != nil {
		panic(err)
	}
	return csiNode{r, plugins[0].(volume.DeviceMountableVolumePlugin)}
})

func answerVolume(question json.RawMessage) string {
	node := theCsiNode()
	node.question, node.answer = volumeQuestion{}, volumeAnswer{}
	read(question, &node.question)
	defer os.RemoveAll(filepath.Join(node.root, "pods"))
	defer os.RemoveAll(filepath.Join(node.root, "plugins"))
	if node.mount() != nil {
		node.answer = volumeAnswer{IsRefused: true}
	}
	var sorted any
	read([]byte(text(node.answer)), &sorted)
	return text(sorted)
}

// mount goes the way of the kubelet's volume manager.
func (n csiNode) mount() error {
	q := n.question
	spec := volume.NewSpecFromVolume(q.Volume)
	if q.Persistent != nil {
		spec = volume.NewSpecFromPersistentVolume(q.Persistent, q.IsReadOnly)
	}
	mounter, err := n.plugin.NewMounter(spec, q.Pod)
	if err != nil {
		return err
	}
	group := q.Pod.Spec.SecurityContext.FSGroup
	if stages, err := n.plugin.CanDeviceMount(spec); err != nil {
		return err
	} else if stages {
		devices := must(n.plugin.NewDeviceMounter())
		place := must(devices.GetDeviceMountPath(spec))
		if err := devices.MountDevice(spec, "", place, volume.DeviceMounterArgs{FsGroup: group}); err != nil {
			return err
		}
	}
	return mounter.SetUp(volume.MounterArgs{FsGroup: group, VolumeOwnershipApplicator: n.recorder})
}
