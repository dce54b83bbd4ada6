# The long syntax of each key.
version: "3.9"
name: options
x-base: &base { image: "base:1", entrypoint: [sh, -c], volumes: ["log:/log"] }
services:
  mounts:
    image: base:1
    env_file: [{ path: missing, required: false }]
    devices: ["/dev/null:/dev/other:r"]
    volumes:
      - log:/log
      - bound:/m/bound
      - {
          type: bind,
          source: /srv/compared,
          target: /m/locked,
          read_only: true,
          consistency: cached,
        }
      - {
          type: bind,
          source: /srv/compared,
          target: /m/follows,
          bind: { propagation: rslave, selinux: z },
        }
      - { type: bind, source: /srv/compared-new, target: /m/new, bind: { create_host_path: true } }
      - { type: tmpfs, target: /m/memory, tmpfs: { size: 2m, mode: 0o750 } }
    secrets: [{ source: variable, target: /out/secret }]
    configs: [{ source: variable, target: /out/variable }, { source: file, target: /out/file }]
  ports:
    image: base:1
    ports:
      - { name: web, target: 80, published: 8081, mode: host, protocol: tcp, app_protocol: http }
      - { target: 80, published: 8082, host_ip: 127.0.0.1 }
      - { target: 80, published: 8083, protocol: udp }
    networks: { fixed: { ipv4_address: 10.77.7.7, priority: 5 } }
  # The first check hangs, and more checks fail during the start period than `retries` allows.
  slow:
    <<: *base
    command: ["trap exit TERM; sleep 8; touch /log/slow; sleep 9999 & wait"]
    healthcheck:
      test: "! mkdir /tmp/first || sleep 999; test -e /log/slow"
      interval: 2s
      timeout: 5s
      retries: 1
      start_period: 2m
      start_interval: 2s
  waiting:
    <<: *base
    command: ["trap exit TERM; ls /log/slow > /log/waiting; sleep 9999 & wait"]
    depends_on: {
      slow: { condition: service_healthy },
      inactive: { condition: service_started, required: false },
    }
    healthcheck: { test: "touch /log/disabled", interval: 1s, disable: true }
  inactive: { image: "base:1", profiles: [debug] }
  # Starts after the deploy's last daemon-reload, which resets the start counter in systemd 252.
  limited:
    <<: *base
    depends_on: [mounts, ports, waiting]
    command: ["echo start >> /log/limited; until [ -e /log/exit ]; do sleep 1; done; exit 1"]
    deploy: {
      mode: replicated,
      endpoint_mode: dnsrr,
      restart_policy: { condition: on-failure, max_attempts: 2 },
    }
networks:
  fixed:
    driver: bridge
    attachable: true
    ipam: { driver: default, config: [{ subnet: 10.77.7.0/24, gateway: 10.77.7.1 }] }
volumes:
  log:
  bound: { driver: local, driver_opts: { type: none, o: bind, device: /srv/compared } }
secrets:
  variable: { environment: FIRST, name: other, labels: [a=b] }
configs:
  variable: { environment: SECOND, name: other, labels: [a=b] }
  file: { file: file }
