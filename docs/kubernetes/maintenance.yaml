# A JSON patch for the StatefulSets of store.yaml. Their pods then mount their volumes but run no service, so that you
# can copy or replace the data. Applying store.yaml again reverts it. See ../store/kubernetes.md.
- op: replace
  path: /spec/template/spec/containers/0/args
  value: [--eval, "process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 60000)"]
- { op: add, path: /spec/template/spec/containers/0/startupProbe, value: null }
- { op: add, path: /spec/template/spec/containers/0/readinessProbe, value: null }
- { op: add, path: /spec/template/spec/containers/0/livenessProbe, value: null }
