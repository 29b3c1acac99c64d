package main

import (
	"encoding/json"
	"sort"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/runtime"
	gvk "k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
)

func answerPatch(question json.RawMessage) string {
	var asked struct {
		Type          string
		Object, Patch json.RawMessage
	}
	read(question, &asked)
	result, err := patched(asked.Type, asked.Object, asked.Patch)
	if err != nil {
		return "refused"
	}
	return sorted(result)
}

func patched(kind string, object, patch []byte) ([]byte, error) {
	switch kind {
	case "strategic":
		return strategicpatch.StrategicMergePatch(object, patch, appsv1.Deployment{})
	case "merge":
		return jsonpatch.MergePatch(object, patch)
	}
	operations, err := jsonpatch.DecodePatch(patch)
	if err != nil {
		return nil, err
	}
	return operations.Apply(object)
}

var structurals = map[string]*structural{}

type structural struct {
	schema    *schema.Structural
	validator validation.SchemaValidator
}

func structuralOf(text json.RawMessage) *structural {
	if known := structurals[string(text)]; known != nil {
		return known
	}
	external, internal := v1.JSONSchemaProps{}, apiextensions.JSONSchemaProps{}
	read(text, &external)
	if err := v1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(&external, &internal, nil); err != nil {
		panic(err)
	}
	made, err := schema.NewStructural(&internal)
	if err != nil {
		panic(err)
	}
	validator, _, err := validation.NewSchemaValidator(&internal)
	if err != nil {
		panic(err)
	}
	structurals[string(text)] = &structural{made, validator}
	return structurals[string(text)]
}

// answerCustom does what happens to a custom resource on its way in: defaults, pruning, validation.
func answerCustom(question json.RawMessage) string {
	var asked struct{ Schema, Object json.RawMessage }
	read(question, &asked)
	known := structuralOf(asked.Schema)
	var object map[string]any
	if err := utiljson.Unmarshal(asked.Object, &object); err != nil {
		panic(err)
	}
	defaulting.Default(object, known.schema)
	unknown := pruning.PruneWithOptions(object, known.schema, true, schema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})
	defaulting.PruneNonNullableNullsWithoutDefaults(object, known.schema)
	errors := validation.ValidateCustomResource(nil, object, known.validator)
	errors = append(errors, listtype.ValidateListSetsAndMaps(nil, known.schema, object)...)
	return text(object) + "\n" + strings.Join(unknown, " ") + "\n" + sortedErrors(errors)
}

// sortedErrors are in one order, as Go goes through maps in any.
func sortedErrors(errors field.ErrorList) string {
	texts := []string{}
	for _, err := range errors {
		texts = append(texts, err.Error())
	}
	sort.Strings(texts)
	return strings.Join(texts, "\n")
}

// answerBuiltIn reads an object as a request's body, with its defaults, and writes it as an answer's.
func answerBuiltIn(question json.RawMessage) string {
	object, gvk, err := decoded(question)
	if err != nil {
		return "refused"
	}
	return said(encoded(object, gvk.GroupVersion()))
}

func serializer() runtime.Serializer {
	info, _ := runtime.SerializerInfoForMediaType(legacyscheme.Codecs.SupportedMediaTypes(), runtime.ContentTypeJSON)
	return info.Serializer
}

func decoded(data []byte) (runtime.Object, *gvk.GroupVersionKind, error) {
	_, kind, err := serializer().Decode(data, nil, nil)
	if err != nil {
		return nil, nil, err
	}
	object, err := runtime.Decode(legacyscheme.Codecs.DecoderToVersion(serializer(), runtime.InternalGroupVersioner), data)
	return object, kind, err
}

func encoded(object runtime.Object, version gvk.GroupVersion) []byte {
	data, err := runtime.Encode(legacyscheme.Codecs.EncoderForVersion(serializer(), version), object)
	if err != nil {
		panic(err)
	}
	return data
}

func said(data []byte) string {
	var written any
	read(data, &written)
	return text(bare(written))
}

// comesLater has what is the clock's, a creation's own, or isn't stored.
var comesLater = map[string]bool{
	"creationTimestamp": true,
	"timeAdded":         true,
	"uid":               true,
	"deprecated.daemonset.template.generation": true,
	"nodeAllocatableResourceMappings":          true,
	"stopSignal":                               true,
}

// bare leaves out what says nothing: Go writes some empty fields always.
func bare(value any) any {
	switch typed := value.(type) {
	case map[string]any:
		kept := map[string]any{}
		for name, inner := range typed {
			if inner = bare(inner); inner != nil && !comesLater[name] {
				kept[name] = inner
			}
		}
		if len(kept) > 0 {
			return kept
		}
		return nil
	case []any:
		kept := []any{}
		for _, inner := range typed {
			kept = append(kept, bare(inner))
		}
		if len(kept) > 0 {
			return kept
		}
		return nil
	case nil:
		return nil
	}
	if value == "" || value == "0" || value == 0.0 || value == false {
		return nil
	}
	return value
}
