# The toy store: three order replicas, three catalogs and two frontends. See ../store/kubernetes.md.
#
# It needs three worker nodes to survive the failure of any one. Check with `kubectl get pods -o wide` that no
# node has two order replicas, two catalogs or both frontends.
#
# Adapt these parts to your cluster:
# - `image` (three times): use a name that your nodes can pull, such as registry.example/toystore:1.
# - The ConfigMap: add settings for all processes, such as LAB_PAGE: 'off' for a public store.
# - `storage`: if your storage cannot expand volumes, raise the size before they are created.
# - `minDomains` (twice): uncomment it to leave a replica Pending rather than let it share a node with another.
# - `nodeTaintsPolicy` (twice): uncomment it if a tainted node, such as a control plane, leaves pods Pending on fewer
#   than three workers. A drain can then put two replicas on one node.
# - `fsGroup`: remove it on OpenShift, which assigns groups itself.
#
# `minReadySeconds` cannot replace the readiness probes' `initialDelaySeconds`. `kubectl drain` ignores it, and so do
# updates of Parallel pods before Kubernetes 1.34 (https://github.com/kubernetes/kubernetes/issues/119234).
apiVersion: v1
kind: ConfigMap
metadata: { name: toystore }
data: # every process receives these settings; ../reference/settings.md lists the others
  MEMBERS: order-0=http://order-0.order:8091;1,order-1=http://order-1.order:8091;1,order-2=http://order-2.order:8091;1
  CATALOG_MEMBERS: catalog-0=http://catalog-0.catalog:8082;1,catalog-1=http://catalog-1.catalog:8082;1,catalog-2=http://catalog-2.catalog:8082;1
  # CURRENCY: EUR
  # RESTOCK: 'off' # keep the quotes
  HOST: 0.0.0.0 # use '::' if pods have only IPv6 addresses
  NODE_OPTIONS: --max-old-space-size=128 --max-semi-space-size=8 # enough for ten million orders
---
apiVersion: v1
kind: Service
metadata: { name: order }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # replicas must reach each other before they can become ready
  selector: { app: order }
  ports: [{ name: internal, port: 8091 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: order }
spec:
  serviceName: order
  replicas: 3 # must match the member list in the ConfigMap
  podManagementPolicy: Parallel # the first pod cannot become ready without the others
  selector: { matchLabels: { app: order } }
  template:
    metadata: { labels: { app: order } }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints: # with three nodes, a node failure affects only one of these pods
        - maxSkew: 1
          # minDomains: 3
          # nodeTaintsPolicy: Honor
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector: { matchLabels: { app: order } }
      containers:
        - name: order
          image: toystore:1
          args: [apps/order/dist/main.js]
          envFrom: [{ configMapRef: { name: toystore } }]
          env:
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CLUSTER_SECRET, valueFrom: { secretKeyRef: { name: toystore, key: cluster-secret } } }
            - { name: DATA_DIR, value: /data }
          ports: [{ name: internal, containerPort: 8091 }]
          startupProbe: { httpGet: { path: /health/live, port: internal }, periodSeconds: 2, failureThreshold: 300 }
          readinessProbe:
            httpGet: { path: /health/ready, port: internal }
            initialDelaySeconds: 35 # paces updates and drains: DNS may return this pod's old address for 30 s
            periodSeconds: 2
            timeoutSeconds: 3
          livenessProbe: { httpGet: { path: /health/live, port: internal }, periodSeconds: 10, timeoutSeconds: 3 }
          resources: { requests: { cpu: 200m, memory: 320Mi } } # no CPU limit: a throttled leader appears dead
          securityContext:
            { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: order }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: order } } }
---
apiVersion: v1
kind: Service
metadata: { name: catalog }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # catalogs must reach each other before they can become ready
  selector: { app: catalog }
  ports: [{ name: internal, port: 8082 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: catalog }
spec:
  serviceName: catalog
  replicas: 3 # must match the member list in the ConfigMap
  podManagementPolicy: Parallel # the first pod cannot become ready without the others
  selector: { matchLabels: { app: catalog } }
  template:
    metadata: { labels: { app: catalog } }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints: # with three nodes, a node failure affects only one of these pods
        - maxSkew: 1
          # minDomains: 3
          # nodeTaintsPolicy: Honor
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector: { matchLabels: { app: catalog } }
      containers:
        - name: catalog
          image: toystore:1
          args: [apps/catalog/dist/main.js]
          envFrom: [{ configMapRef: { name: toystore } }]
          env:
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CLUSTER_SECRET, valueFrom: { secretKeyRef: { name: toystore, key: cluster-secret } } }
            - { name: DATA_DIR, value: /data }
            - name: MEMBERS # the catalogs form a group of their own
              valueFrom: { configMapKeyRef: { name: toystore, key: CATALOG_MEMBERS } }
          ports: [{ name: internal, containerPort: 8082 }]
          startupProbe: { httpGet: { path: /health/live, port: internal }, periodSeconds: 2, failureThreshold: 300 }
          readinessProbe:
            httpGet: { path: /health/ready, port: internal }
            initialDelaySeconds: 35 # paces updates and drains: DNS may return this pod's old address for 30 s
            periodSeconds: 2
            timeoutSeconds: 3
          livenessProbe: { httpGet: { path: /health/live, port: internal }, periodSeconds: 10, timeoutSeconds: 3 }
          resources: { requests: { cpu: 200m, memory: 320Mi } } # no CPU limit: a throttled leader appears dead
          securityContext:
            { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: catalog }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: catalog } } }
---
apiVersion: v1
kind: Service
metadata: { name: frontend }
spec:
  selector: { app: frontend }
  ports: [{ name: http, port: 80, targetPort: http }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: frontend }
spec:
  replicas: 2
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  selector: { matchLabels: { app: frontend } }
  template:
    metadata: { labels: { app: frontend } }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30 # must be at least SHUTDOWN_DELAY_MS plus 15 s
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: frontend } }
      containers:
        - name: frontend
          image: toystore:1
          args: [apps/frontend/dist/main.js]
          envFrom: [{ configMapRef: { name: toystore } }]
          env:
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CLUSTER_SECRET, valueFrom: { secretKeyRef: { name: toystore, key: cluster-secret } } }
            - { name: INTERNAL_HOST, valueFrom: { fieldRef: { fieldPath: status.podIP } } } # receives invalidations
            - { name: SHUTDOWN_DELAY_MS, value: 10s } # lets every node stop routing to this pod
          ports: [{ name: http, containerPort: 8080 }, { name: internal, containerPort: 8081 }]
          startupProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 2, failureThreshold: 30 }
          readinessProbe: { httpGet: { path: /health/ready, port: http }, periodSeconds: 2, timeoutSeconds: 3 }
          livenessProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 10, timeoutSeconds: 3 }
          resources: { requests: { cpu: 200m, memory: 320Mi } }
          securityContext:
            { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: frontend }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: frontend } } }
