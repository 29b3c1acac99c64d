package main

import (
	"context"
	"encoding/json"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/kubernetes/pkg/registry/rbac/validation"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"
)

type access struct {
	User, Verb, Group, Resource, Subresource, Namespace, Name string
	Groups                                                    []string
	Path                                                      *string
}

// answerAccess has a 1 for each request that the roles and bindings allow, and a 0 for each other.
func answerAccess(question json.RawMessage) string {
	var asked struct {
		Objects  []json.RawMessage
		Requests []access
	}
	read(question, &asked)
	var roles []*rbacv1.Role
	var bindings []*rbacv1.RoleBinding
	var clusterRoles []*rbacv1.ClusterRole
	var clusterBindings []*rbacv1.ClusterRoleBinding
	for _, data := range asked.Objects {
		var head struct{ Kind string }
		read(data, &head)
		switch head.Kind {
		case "Role":
			roles = append(roles, objectOf[rbacv1.Role](data))
		case "RoleBinding":
			bindings = append(bindings, objectOf[rbacv1.RoleBinding](data))
		case "ClusterRole":
			clusterRoles = append(clusterRoles, objectOf[rbacv1.ClusterRole](data))
		case "ClusterRoleBinding":
			clusterBindings = append(clusterBindings, objectOf[rbacv1.ClusterRoleBinding](data))
		}
	}
	_, static := validation.NewTestRuleResolver(roles, bindings, clusterRoles, clusterBindings)
	judge := rbac.New(static, static, static, static)
	answers := ""
	for _, one := range asked.Requests {
		attributes := authorizer.AttributesRecord{
			User: &user.DefaultInfo{Name: one.User, Groups: one.Groups}, Verb: one.Verb, ResourceRequest: one.Path == nil,
			APIGroup: one.Group, Resource: one.Resource, Subresource: one.Subresource, Namespace: one.Namespace, Name: one.Name,
		}
		if one.Path != nil {
			attributes.Path = *one.Path
		}
		decision, _, err := judge.Authorize(context.Background(), attributes)
		if err != nil {
			panic(err)
		}
		if decision == authorizer.DecisionAllow {
			answers += "1"
		} else {
			answers += "0"
		}
	}
	return answers
}

func objectOf[T any](data []byte) *T {
	object := new(T)
	read(data, object)
	return object
}

// answerGrant tells what is missing to somebody who gives rules to others.
func answerGrant(question json.RawMessage) string {
	var asked struct{ Held, Wanted []rbacv1.PolicyRule }
	read(question, &asked)
	role := &rbacv1.ClusterRole{Rules: asked.Held}
	role.Name = "held"
	binding := &rbacv1.ClusterRoleBinding{RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "held"}}
	binding.Subjects = []rbacv1.Subject{{Kind: "User", Name: "jane"}}
	resolver, _ := validation.NewTestRuleResolver(nil, nil, []*rbacv1.ClusterRole{role}, []*rbacv1.ClusterRoleBinding{binding})
	jane := request.WithUser(context.Background(), &user.DefaultInfo{Name: "jane", Groups: []string{"dev", "ops"}})
	if err := validation.ConfirmNoEscalation(jane, resolver, asked.Wanted); err != nil {
		return err.Error()
	}
	return ""
}
