services:
  plain: { image: "base:1", pull_policy: never }
  tuned:
    !!merge <<: { extends: plain }
    entrypoint: [sh, -c]
    command: ["trap exit TERM; sleep 9999 & wait", "$$HOME %n"]
    user: writer
    group_add: ["44"]
    working_dir: /tmp
    hostname: custom
    environment: { QUOTED: 'a "b" $$c %d', EMPTY: "", BOTH: environment }
    env_file: variables
    labels: { team: a b }
    cap_add: [NET_ADMIN]
    cap_drop: [CHOWN]
    ulimits: { nproc: 1000, nofile: { soft: 500, hard: 600 } }
    sysctls: { net.core.somaxconn: 300 }
    oom_score_adj: 300
    shm_size: 8m
    devices: ["/dev/null:/dev/other"]
    extra_hosts: ["extra:192.0.2.7"]
    dns_search: example.test
    dns_opt: ["ndots:3"]
    tty: true
    stdin_open: true
    volumes:
      - data:/data
      - { type: volume, source: empty, target: /www, volume: { nocopy: true } }
      - ./variables:/out/bound:ro
    configs: [{ source: inline, target: /out/config }]
    secrets: [token]
  locked:
    image: base:1
    user: "1234"
    read_only: true
    tmpfs: /www
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
  borrower: { image: "base:1", init: true, volumes_from: [tuned] }
  open: {
    image: "base:1",
    command: client,
    privileged: true,
    pid: host,
    uts: host,
    ipc: host,
    cgroup: host,
    userns_mode: host,
  }
  resolver: {
    image: "base:1",
    network_mode: bridge,
    dns: 127.0.0.9,
  }
  confidential:
    image: base:1
    command: sh -c "trap exit TERM; sleep 9999 & wait" -p${DB_PASSWORD} "${API_TOKEN}"
    environment: { app.database.password: "${DB_PASSWORD}", api-token: "${API_TOKEN}" }
  inactive: { image: "base:1", profiles: [debug] }
volumes: { data: {}, empty: {} }
configs:
  inline: { content: "a $$b" }
secrets:
  token: { file: token.txt }
