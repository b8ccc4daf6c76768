# An application with @quorumkit/leader whose three members store the log on their own volumes.
# See ../leader/hosting.md#kubernetes.
apiVersion: v1
kind: Service
metadata: { name: app }
spec:
  selector: { app: app }
  ports: [{ name: http, port: 80, targetPort: http }]
---
apiVersion: v1
kind: Service
metadata: { name: app-members } # gives each member a stable DNS name
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must reach each other before they can become ready
  selector: { app: app }
  ports: [{ name: http, port: 3000 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: app }
spec:
  serviceName: app-members
  replicas: 3 # must match the number of entries in LEADER_MEMBERS
  podManagementPolicy: Parallel # the first pod cannot become ready without the others
  selector: { matchLabels: { app: app } }
  template:
    metadata: { labels: { app: app } }
    spec:
      terminationGracePeriodSeconds: 45 # 8 s of preStop, 25 s for running jobs, and the rest of the shutdown
      securityContext:
        { runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints: # spreads the pods, so that a node failure affects only one
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector: { matchLabels: { app: app } }
      containers:
        - name: app
          image: app:1
          env: # each pod uses its own name as its member id
            - name: LEADER_MEMBERS
              value: app-0=http://app-0.app-members:3000,app-1=http://app-1.app-members:3000,app-2=http://app-2.app-members:3000
            - { name: LEADER_SECRET, valueFrom: { secretKeyRef: { name: app, key: leader-secret } } }
            - { name: LEADER_DATA_DIR, value: /data }
            - { name: PORT, value: '3000' }
          ports: [{ name: http, containerPort: 3000 }]
          lifecycle: { preStop: { sleep: { seconds: 8 } } } # lets every node stop routing to this pod
          # The probes use the routes of the HealthController in ../leader/deploy.md#health-checks.
          startupProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 2, failureThreshold: 300 }
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            initialDelaySeconds: 35 # paces updates and drains: DNS may return this pod's old address for 30 s
            periodSeconds: 2
            timeoutSeconds: 3
          livenessProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 10, timeoutSeconds: 3 }
          securityContext:
            { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: app }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: app } } }
