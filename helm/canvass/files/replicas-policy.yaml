# Refuses a change of a Canvass release's replicas that has not passed the preflight. An administrator applies this file
# once for the whole Kubernetes cluster (1.30 or newer). It is not part of a release, so no rollback can remove it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: canvass-replicas
spec:
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
  matchConditions:
    - name: this-release
      expression: params.data.statefulSet == request.name
  variables:
    # A Scale leaves out 0.
    - name: wanted
      expression: "has(object.spec.replicas) ? object.spec.replicas : 0"
    - name: current
      expression: "has(oldObject.spec.replicas) ? oldObject.spec.replicas : 0"
  validations:
    # Growth is checked too, or the last checked number would permit a return to it.
    - expression: variables.wanted == variables.current || string(variables.wanted) == params.data.replicas
      messageExpression: >-
        'This change of replicas has not passed the preflight, and no pod was changed. If Helm made it, roll back to the
        last revision that worked. Then use helm upgrade without --no-hooks. To override, delete the ConfigMap '
        + request.name + '-checked.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: canvass-replicas
spec:
  policyName: canvass-replicas
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels:
        canvass.io/checked-replicas: "true"
    parameterNotFoundAction: Allow
