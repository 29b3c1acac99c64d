// Command cel-go answers expressions with Kubernetes' own CEL environment. The first line of its input is a schema, each other line a case; each line of its output an answer.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"os"

	celgo "github.com/google/cel-go/cel"
	"github.com/google/cel-go/checker"
	"github.com/google/cel-go/common/types"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	schemacel "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/version"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/library"
)

type question struct {
	Expression string          `json:"expression"`
	Self       json.RawMessage `json:"self"`
}

type answer struct {
	Compile string `json:"compile,omitempty"`
	Type    string `json:"type,omitempty"`
	Max     uint64 `json:"max"`
	Result  string `json:"result,omitempty"`
	Error   string `json:"error,omitempty"`
}

// declaredSizes tells the estimate what the schema's limits are, as the definition's own check does.
type declaredSizes struct{ root *cel.DeclType }

func (d declaredSizes) EstimateCallCost(string, string, *checker.AstNode, []checker.AstNode) *checker.CallEstimate {
	return nil
}

func (d declaredSizes) EstimateSize(node checker.AstNode) *checker.SizeEstimate {
	if len(node.Path()) == 0 {
		return nil
	}
	at := d.root
	for _, step := range node.Path()[1:] {
		switch step {
		case "@items", "@values":
			at = at.ElemType
		case "@keys":
			at = at.KeyType
		default:
			field, found := at.Fields[step]
			if !found {
				return nil
			}
			at = field.Type
		}
		if at == nil {
			return nil
		}
	}
	return &checker.SizeEstimate{Max: uint64(at.MaxElements)}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readSchema(text []byte) *schema.Structural {
	external, internal := v1.JSONSchemaProps{}, apiextensions.JSONSchemaProps{}
	if err := json.Unmarshal(text, &external); err != nil {
		panic(err)
	}
	if err := v1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(&external, &internal, nil); err != nil {
		panic(err)
	}
	return must(schema.NewStructural(&internal))
}

func main() {
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 1<<26)
	input.Scan()
	structural := readSchema(input.Bytes())
	declared := model.SchemaDeclType(structural, false).MaybeAssignTypeName("selfType")
	set := must(environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Extend(environment.VersionedOptions{
		IntroducedVersion: version.MajorMinor(1, 0),
		EnvOptions:        []celgo.EnvOption{celgo.Variable("self", declared.CelType())},
		DeclTypes:         []*cel.DeclType{declared},
	}))
	costs := &library.CostEstimator{SizeEstimator: declaredSizes{declared}}
	output := json.NewEncoder(os.Stdout)
	for input.Scan() {
		var asked question
		if err := json.Unmarshal(input.Bytes(), &asked); err != nil {
			panic(err)
		}
		var self any
		if err := utiljson.Unmarshal(asked.Self, &self); err != nil {
			panic(err)
		}
		vars := map[string]any{"self": schemacel.UnstructuredToVal(self, structural)}
		if err := output.Encode(evaluate(set.NewExpressionsEnv(), costs, asked.Expression, vars)); err != nil {
			panic(err)
		}
	}
}

func evaluate(env *celgo.Env, costs *library.CostEstimator, text string, vars map[string]any) (found answer) {
	checked, issues := env.Compile(text)
	if issues != nil {
		return answer{Compile: issues.String()}
	}
	found.Type = checker.FormatCELType(checked.OutputType())
	found.Max = must(env.EstimateCost(checked, costs)).Max
	program, err := env.Program(checked, celgo.CostLimit(celconfig.PerCallLimit), celgo.CostTracking(costs))
	if err != nil {
		found.Error = "program: " + err.Error()
		return found
	}
	value, _, err := program.ContextEval(context.Background(), vars)
	if err != nil {
		found.Error = err.Error()
	} else {
		found.Result = types.Format(value)
	}
	return found
}
