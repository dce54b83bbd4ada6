# The port, the certificate and the paths are set by REGISTRY_* variables in service.yaml and start.sh.
version: 0.1
log: { level: info }
storage:
  filesystem: { rootdirectory: /nonexistent }
  maintenance: { readonly: { enabled: false } }
  delete: { enabled: true }
http:
  tls: { minimumtls: tls1.2 }
  headers: { X-Content-Type-Options: [ nosniff ] }
auth:
  htpasswd: { realm: registry, path: /nonexistent }
