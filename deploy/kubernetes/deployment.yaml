# Any number of Starling nodes without disks, also one or none. The lease of their leader is in the Kubernetes API.
# Conditional writes and writes under a lock are refused; they need the voters of starling.yaml.
# README.md shows how to create the secret.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: starling-stateless
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: starling-stateless
rules:
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["list"]
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    resourceNames: ["starling-stateless"]
    verbs: ["get", "patch"]
  # Kubernetes cannot limit this verb to a name.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["create"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: starling-stateless
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling-stateless
subjects:
  - kind: ServiceAccount
    name: starling-stateless
---
# Maintenance of the cluster stops one node at a time, so that it can hand over its data.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: starling-stateless
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: starling-stateless
---
# Only nodes of the swarm reach the ports between nodes. HTTP is not encrypted, so only its clients reach that port.
# The probes of the kubelet pass any policy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: starling-stateless
spec:
  podSelector:
    matchLabels:
      app: starling-stateless
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: starling-stateless
      ports:
        - port: epmd
        - port: dist
    - from:
        - podSelector:
            matchLabels:
              starling: client
        - podSelector:
            matchLabels:
              starling: member
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: starling-stateless
spec:
  replicas: 2
  # A new node is ready, and so has the data, before an old one stops.
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: starling-stateless
  template:
    metadata:
      # The proxy of a service mesh must stop after the node, so make it a native sidecar (see README.md):
      # annotations:
      #   sidecar.istio.io/nativeSidecar: "true"
      #   config.beta.linkerd.io/proxy-enable-native-sidecar: "true"
      labels:
        app: starling-stateless
    spec:
      serviceAccountName: starling-stateless
      # Otherwise, Kubernetes adds a variable STARLING_… for each port of a service with such a name.
      enableServiceLinks: false
      # The two copies of the data are on two machines, also after a drain. With fewer machines, remove minDomains.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          minDomains: 2
          nodeTaintsPolicy: Honor
          matchLabelKeys: ["pod-template-hash"]
          labelSelector:
            matchLabels:
              app: starling-stateless
      # Longer than STARLING_LEAVE_TIMEOUT.
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: starling
          image: starling
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: STARLING_NAME
              value: starling@$(POD_IP)
            - name: STARLING_SWARM
              value: starling-stateless.$(POD_NAMESPACE)
            - name: STARLING_DIST_PORT
              value: "9100"
            - name: STARLING_STRATEGY
              value: kubernetes
            - name: STARLING_QUERY
              value: pods:app=starling-stateless
            - name: STARLING_LEASES
              value: kubernetes
            - name: STARLING_LEASE_NAME
              value: starling-stateless
            # A longer lease outlasts longer pauses of the API server; a shorter one ends sooner after a crash.
            - name: STARLING_LEASE
              value: 10s
            - name: STARLING_LEAVE_TIMEOUT
              value: 25s
            - name: STARLING_LOG_FORMAT
              value: json
            - name: STARLING_HTTP
              value: 0.0.0.0:4040
            - name: STARLING_HTTP_TOKEN
              valueFrom:
                secretKeyRef:
                  name: starling
                  key: http-token
            - name: STARLING_COOKIE
              valueFrom:
                secretKeyRef:
                  name: starling
                  key: cookie
          ports:
            - name: epmd
              containerPort: 4369
            - name: dist
              containerPort: 9100
            - name: http
              containerPort: 4040
          startupProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
          # For a base of a fleet, request cpu: "2" and set no limit for it: when all vehicles dial at once, a tenth of a core
          # is far too little to admit them. For 10,000 vehicles, request and allow 2Gi of memory, and add -Xms1g -Xmx1g to
          # JAVA_OPTS. See docs/guides/fleet-sizing.md.
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
