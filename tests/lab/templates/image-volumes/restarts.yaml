# One container for each way to restart. Each mounts a parent of the image's volume /app/data.
x-base: &base { image: "localhost/nested:1", restart: always, network_mode: none }
services:
  crash: { <<: *base, volumes: ["crashed:/app"] }
  restart: { <<: *base, volumes: ["shared:/app"] }
  sidecar: { <<: *base, volumes: ["shared:/app"] }
  export: { <<: *base, volumes: ["exported:/app"] }
  restore: { <<: *base, volumes: ["restored:/app"] }
  deploy: { <<: *base, volumes: ["deployed:/app"] }
  removal: { <<: *base, volumes: ["/srv/removal:/app"] }
  copy: { <<: *base, volumes: ["/mnt/lab/other-disk/copied:/app"] }
  boot: { <<: *base, volumes: ["booted:/app"] }
volumes: { crashed: {}, shared: {}, exported: {}, restored: {}, deployed: {}, booted: {} }
