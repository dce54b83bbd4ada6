FROM web:one
COPY probe.sh /probe
RUN --mount=type=secret,id=key OWN_SECRET=/run/secrets/key sh /probe > /built && awk '$2 == 0 { exit 1 }' /proc/self/uid_map
